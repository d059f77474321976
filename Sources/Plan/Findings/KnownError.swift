// SPDX-License-Identifier: Apache-2.0

/// A component error that `up` cannot fix, with its remedy.
///
/// The components have no codes for these errors. Matching the text only adds a remedy.
struct KnownError {
  /// The unit that logs it; nil for any evidence.
  var unit: String?
  let texts: [String]
  /// Returns the damaged database, which the error itself does not name.
  var database: (@Sendable (_ evidence: String) -> String)?
  let remedy: String
  /// The pattern of the file that the error names, which replaces `FILE` in the remedy.
  var file: String?

  /// The messages that bbolt, the database of etcd and containerd, prints for a corrupt file.
  static let ofDatabase = [
    "freepages: failed", "invalid database", "invalid freelist", "invalid page type",
    "checksum error", "file size too small", "Page expected to be", "(in go.etcd.io/bbolt.",
    "(in go.etcd.io/bbolt/",
  ]

  /// containerd's messages when the files of recorded layers are missing.
  static let ofImageStore: [String] = [
    "failed to stat parent", "failed to get reader from content store",
    "overlayfs/snapshots/",
  ]

  /// The snapshotter reports the first text, and `with_origin` in sample.sh adds the second.
  private static let ofSnapshots: [String] = ["failed to open database file", "(for snapshots)"]

  private static let all = [
    Self(
      texts: ["address already in use"],
      remedy: "stop the process that holds the port; on the host, `ss -ltnp` names it"
    ),
    Self(
      unit: "etcd.service",
      texts: ["db: permission denied", ".wal: permission denied"],
      remedy: "on the host, run `chown -R etcd:etcd /var/lib/etcd`"
    ),
    Self(
      unit: "kubelet.service",
      texts: ["checkpoint"],
      remedy: "the kubelet cannot read its checkpoint: on the host, run `mv /var/lib/kubelet/FILE "
        + "/var/lib/kubelet/FILE.damaged`; then restart the pods that have exclusive CPUs, memory "
        + "or devices",
      file: "[a-z]+_[a-z]+_state"
    ),
    Self(
      unit: "containerd.service",
      texts: ofDatabase,
      database: { text in
        ofSnapshots.contains { text.contains($0) }
          ? "metadata.db of containerd's snapshotter" : "meta.db of containerd"
      },
      remedy: "its database is damaged (it holds only images and containers): "
        + Remedies.rebuildCommand("HOST")
    ),
    Self(
      texts: ofImageStore,
      remedy: "containerd's files and records disagree: \(Remedies.rebuildCommand("HOST"))"
    ),
    // A crash can leave empty or partial files in /var/lib/cni/results.
    Self(
      texts: ["cached result: "],
      remedy: "the pod network's records are damaged: \(Remedies.rebuildCommand("HOST"))"
    ),
    Self(
      texts: ["no IP addresses available in range"],
      remedy: "release the unused pod addresses: on the host, run `systemctl stop kubelet; "
        + "pods=$(cat /proc/mounts /proc/[0-9]*/cgroup | grep -Eo '[0-9a-f]{64}'); "
        + "for file in /var/lib/cni/networks/*/[0-9a-f]*; do [ -s $file ] && echo $pods "
        + "| grep -qF $(head -c 64 $file) || rm $file; done; systemctl start kubelet`"
    ),
    Self(
      texts: ["/etc/resolv.conf: no such file"],
      remedy: "pods need the host's resolv.conf: start the service that writes the file; if there "
        + "is none, run `touch /etc/resolv.conf` on the host, and add your name servers"
    ),
    Self(
      texts: ["plugin/loop"],
      remedy: "DNS forwards to itself: set addons.dns.upstreams, and \(Remedies.up)"
    ),
  ]

  private func matches(_ text: String, of source: String?) -> Bool {
    (unit == nil || unit == source) && texts.contains { text.contains($0) }
      && (file == nil || file(in: text) != nil)
  }

  private func file(in text: String) -> String? {
    file.flatMap { try? Regex($0) }.flatMap { text.matches(of: $0).last }
      .map { String(text[$0.range]) }
  }

  static func isKnown(_ line: String, of unit: String?) -> Bool {
    all.contains { $0.matches(line, of: unit) }
  }

  private static func errors(in evidence: String, of unit: String?) -> [Self] {
    // With a fault of the machine, an intact file cannot be read either.
    SystemError(in: evidence) == nil ? all.filter { $0.matches(evidence, of: unit) } : []
  }

  /// Returns lines of evidence that name the damaged databases.
  static func damage(in finding: Finding) -> [String] {
    let evidence: String = finding.evidence.joined(separator: "\n")
    return errors(in: evidence, of: finding.log).compactMap { $0.database?(evidence) }
      .map { "the error comes from the file \($0)" }
  }

  static func remedies(for finding: Finding) -> [String] {
    let evidence = finding.evidence.joined(separator: "\n")
    return errors(in: evidence, of: finding.log).map {
      $0.remedy.replacing("HOST", with: finding.host ?? "HOST")
        .replacing("FILE", with: $0.file(in: evidence) ?? "FILE")
    }
  }
}
