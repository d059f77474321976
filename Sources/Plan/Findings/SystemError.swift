// SPDX-License-Identifier: Apache-2.0

import Values

/// An error of the operating system that shows a fault of the machine, whichever program reports it.
///
/// Logs and events have no error numbers, only the texts of glibc, musl and Go.
struct SystemError: Sendable {
  /// The name of the finding's rule.
  let rule: String
  /// In lower case.
  let texts: [String]
  /// A line must also have one of these words, unless the list is empty.
  var about: [String] = []
  /// Whether a write that succeeds proves that the error is over.
  var failsEveryWrite: Bool = false
  let what: String
  /// Takes the host's name and the mount points, if they are known.
  let remedies: @Sendable (_ host: String, _ mounts: [String]) -> [String?]

  static let readOnlyRule: String = "disk-read-only"

  /// The first match counts: inotify and cgroups report their own limits as ENOSPC and the like.
  static let all: [SystemError] = [
    SystemError(
      rule: "limit-reached",
      texts: ["no space left on device", "too many open files"],
      about: ["inotify", "fsnotify"],
      what: "has reached a limit of inotify"
    ) { _, _ in
      [doubling(["fs/inotify/max_user_instances", "fs/inotify/max_user_watches"])]
    },
    // The kernel of CentOS 7 leaks memory cgroups. Source: kubernetes/kubernetes issue 61937.
    SystemError(
      rule: "limit-reached",
      texts: ["no space left on device", "cannot allocate memory"],
      about: ["mkdir /sys/fs/cgroup/"],
      what: "has reached the kernel's limit of cgroups"
    ) { host, _ in ["run `kubewright reboot \(host)`, which frees the cgroups of ended pods"] },
    SystemError(
      rule: readOnlyRule,
      texts: ["read-only file system"],
      failsEveryWrite: true,
      what: "has a file system that is read-only"
    ) { host, _ in repairing(host) },
    SystemError(
      rule: DiskFull.name,
      texts: ["no space left on device", "quota exceeded"],
      failsEveryWrite: true,
      what: "has a file system that is full"
    ) { _, mounts in [DiskFull.remedy(below: mounts.first ?? "/")] },
    SystemError(
      rule: MachineError.name,
      texts: ["input/output error", "i/o error", "structure needs cleaning"],
      what: "has a disk or a file system that fails"
    ) { host, _ in repairing(host) },
    SystemError(
      rule: "limit-reached",
      texts: ["too many open files in system"],
      what: "has reached the kernel's limit of open files"
    ) { _, _ in [doubling(["fs/file-max"])] },
    SystemError(
      rule: "limit-reached",
      texts: ["too many open files", "no file descriptors available"],
      what: "has a service that has reached its limit of open files"
    ) { _, _ in ["raise LimitNOFILE in the service's unit, and restart the service"] },
    SystemError(
      rule: MemoryLow.name,
      texts: ["cannot allocate memory", "runtime: out of memory"],
      what: "has run out of memory"
    ) { _, _ in [NodePressure.memoryRemedy] },
  ]

  private static func repairing(_ host: String) -> [String?] {
    [
      "run `kubewright reboot \(host)`, so that the host checks its file systems and mounts them "
        + "again; replace the disk if the kernel has logged errors of the device",
      "reboot the host, or repair the file system with fsck from its console",
    ]
  }

  private static func doubling(_ settings: [String]) -> String {
    let commands: [String] = settings.map {
      "echo $(($(cat /proc/sys/\($0)) * 2)) >/proc/sys/\($0)"
    }
    return "double the limit: on the host, run `\(commands.joined(separator: "; "))`, and keep "
      + "the new value in /etc/sysctl.d"
  }
}

extension SystemError {
  /// Returns nil if the text has no such error.
  init?(in text: String) {
    let lower: String = text.lowercased()
    func has(_ words: [String]) -> Bool { words.contains { lower.contains($0) } }
    guard
      let error = Self.all.first(where: { has($0.texts) && ($0.about.isEmpty || has($0.about)) })
    else { return nil }
    self = error
  }
}
