// SPDX-License-Identifier: Apache-2.0

import Values

/// An image with a shell and the usual commands, for test pods on hosts that reach no registry.
enum BusyboxImage {
  static let reference = "kubewright.local/busybox:1"

  /// The busybox applets that get a symlink in `bin`.
  private static let commands = [
    "[", "ash", "awk", "base64", "basename", "cat", "chmod", "chown", "cp", "cut", "date", "dd",
    "df", "dirname", "du", "echo", "env", "expr", "false", "find", "free", "grep", "gunzip", "gzip",
    "head", "hostname", "httpd", "id", "ifconfig", "ip", "kill", "ln", "ls", "md5sum", "mkdir",
    "mktemp", "mount", "mv", "nc", "netstat", "nslookup", "ping", "printf", "ps", "pwd", "readlink",
    "rm", "rmdir", "route", "sed", "seq", "sh", "sha256sum", "sleep", "sort", "stat", "sync",
    "tail",
    "tar", "tee", "telnet", "test", "timeout", "top", "touch", "tr", "traceroute", "true", "tty",
    "umount", "uname", "uniq", "uptime", "vi", "wc", "wget", "which", "whoami", "xargs",
  ]

  /// Returns the image archive for `binary`, a static busybox.
  static func archive(binary: [UInt8], architecture: Architecture) throws -> [UInt8] {
    func file(_ path: String, _ text: String) -> Tar.Entry {
      Tar.Entry(path: path, mode: 0o644, content: .file(Array(text.utf8)))
    }
    var entries = ["bin", "etc", "root", "usr", "usr/bin", "var"].map {
      Tar.Entry(path: $0, mode: $0 == "root" ? 0o700 : 0o755, content: .directory)
    }
    entries += [
      Tar.Entry(path: "tmp", mode: 0o1777, content: .directory),
      Tar.Entry(path: "bin/busybox", mode: 0o755, content: .file(binary)),
      Tar.Entry(path: "usr/bin/env", mode: 0o777, content: .link("/bin/busybox")),
      file(
        "etc/passwd",
        "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/bin/false\n"
      ),
      file("etc/group", "root:x:0:\nnogroup:x:65534:\n"),
    ]
    entries += commands.map {
      Tar.Entry(path: "bin/\($0)", mode: 0o777, content: .link("busybox"))
    }
    return try ImageArchive(
      references: [reference],
      architecture: architecture,
      command: ["sh"],
      entries: entries
    ).bytes()
  }
}

/// The image whose process holds a pod's namespaces.
enum PauseImage {
  /// The Go source of a process that reaps zombies and exits on SIGINT and SIGTERM.
  static let source = PackageResources.pause_go

  /// Returns the image archive for `binary` with the name `reference`.
  static func archive(
    binary: [UInt8],
    reference: String,
    architecture: Architecture
  ) throws -> [UInt8] {
    try ImageArchive(
      references: [reference],
      architecture: architecture,
      entrypoint: ["/pause"],
      entries: [Tar.Entry(path: "pause", mode: 0o755, content: .file(binary))]
    ).bytes()
  }
}
