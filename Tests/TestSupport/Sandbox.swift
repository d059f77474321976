// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Resources
import Values

/// A shell with the commands that it finds.
package enum Userland: String, CaseIterable {
  case dash
  case bash
  case busybox

  /// The shells that take commands from PATH; Debian's busybox prefers its own applets to any
  /// fake.
  package static let wrappable: [Userland] = [.dash, .bash]

  package var shell: [String] {
    switch self {
    case .dash: ["dash"]
    case .bash: ["bash", "--posix"]
    case .busybox: ["busybox", "sh"]
    }
  }

  /// Busybox alone in one, coreutils in the others.
  package var path: String { self == .busybox ? "/busybox" : "/usr/sbin:/usr/bin" }
}

/// A root file system of its own, in which scripts run in namespaces of their own: what a script
/// does to "the host" happens there.
///
/// systemctl and journalctl are fakes that keep their state in /stub. A directory `local` of the
/// sandbox stands for /usr/local, and one called `settings` for /proc/sys.
package struct Sandbox {
  let scratch: Scratch
  package let userland: Userland
  package var root: String { scratch.path }

  package init(_ userland: Userland = .dash) async throws {
    scratch = try Scratch()
    self.userland = userland
    // The user who runs the tests may have another mask.
    let layout = """
      set -e
      umask 022
      cd "$1"
      chmod 0755 .
      mkdir -p etc/systemd/system var/lib opt tmp run/systemd/system proc sys dev usr root busybox \\
        stub/active stub/enabled stub/failing stub/falling
      for name in bin sbin lib lib32 lib64; do
        [ ! -e "/usr/$name" ] || ln -s "usr/$name" "$name"
      done
      /usr/bin/busybox --install -s busybox
      printf 'root:x:0:0:root:/root:/bin/sh\\nnobody:x:65534:65534::/:/bin/false\\n' >etc/passwd
      printf 'root:x:0:\\nnogroup:x:65534:\\n' >etc/group
      printf '127.0.0.1 localhost\\n' >etc/hosts
      printf 'x\\n' >var/data
      """
    _ = try await Command.run(["sh", "-c", layout, "layout", root])
    try write(Self.systemctl, to: "/stub/systemctl", mode: 0o755)
    try write("#!/bin/sh\necho \"log of $2\"\n", to: "/stub/journalctl", mode: 0o755)
  }

  /// Runs `script` as a transport would: over standard input.
  package func run(
    _ script: String,
    path extra: String = "",
    environment: [String] = []
  ) async throws -> Command.Result {
    let enter = """
      set -e
      umask 022
      root=$1
      shift
      mount --bind "$root" "$root"
      mount --rbind /usr "$root/usr"
      mount -o remount,bind,ro "$root/usr"
      mount -t proc proc "$root/proc"
      mount -t sysfs sys "$root/sys"
      mount --rbind /dev "$root/dev"
      [ ! -d "$root/local" ] || mount --bind "$root/local" "$root/usr/local"
      [ ! -d "$root/settings" ] || mount --bind "$root/settings" "$root/proc/sys"
      set +e
      chroot "$root" "$@"
      exit $?
      """
    // Busybox's own `mount` starts faster than that of util-linux, and tests enter 3,000 times.
    let unshare = ["unshare", "-m", "-n", "-p", "-f", "--propagation", "private"]
    let words: [String] =
      unshare + ["/usr/bin/busybox", "sh", "-c", enter, "enter"]
      + [root, "/usr/bin/env", "-i", "PATH=\(extra)/stub:\(userland.path)"] + environment
      + ["/usr/bin/\(userland.shell[0])"] + userland.shell.dropFirst()
    return try await Command.run(words, input: script)
  }

  /// Puts text into the sandbox's file system.
  package func write(_ text: String, to path: String, mode: Int = 0o644) throws {
    try scratch.write(text, to: String(path.dropFirst()), mode: mode)
  }

  package func bytes(of path: String) -> [UInt8]? {
    FileManager.default.contents(atPath: root + path).map { Array($0) }
  }

  package func text(of path: String) -> String? {
    bytes(of: path).map { String(decoding: $0, as: UTF8.self) }
  }

  package func exists(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: root + path)
  }

  /// Everything that a script may touch: types, modes, owners, names, targets, contents.
  package func snapshot() async throws -> String {
    let look = """
      cd "$1"
      find etc opt var -printf '%y %m %U %G %p -> %l\\n' | LC_ALL=C sort
      find etc opt var -type f -print0 | LC_ALL=C sort -z | xargs -0 -r sha256sum
      """
    return try await Command.run(["sh", "-c", look, "look", root]).output
  }

  package func manifest() throws -> Manifest {
    try Manifest.parse(text(of: HostScript.manifestPath) ?? "")
  }

  /// The resources with what the sandbox may keep of its present files.
  package func keeping(_ desired: [Resource]) async throws -> [Resource] {
    let found = try HostScript.parse(observations: await run(HostScript.observe(desired)).output)
    return desired.map { $0.keeping(found[$0.id]) }
  }

  /// What would be done to the sandbox now.
  package func changes(for desired: [Resource]) async throws -> [Change] {
    let result = try await run(HostScript.observe(desired))
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return HostScript.changes(
      desired: desired,
      observed: try HostScript.parse(observations: result.output),
      manifest: try manifest().entries
    )
  }

  /// The script that would do it, with what it needs in the cache.
  package func script(for desired: [Resource], _ changes: [Change]) throws -> String {
    for case .binary(let binary) in desired where changes.contains(where: { $0.id == binary.id }) {
      let path = HostScript.cachePath(binary.digest)
      if !exists(path) { try write(binary.source, to: path) }
    }
    return HostScript.apply(
      ApplyRequest(
        cluster: "demo",
        host: "one",
        stage: "all",
        desired: desired,
        changes: changes,
        manifest: try manifest().entries
      )
    )
  }

  /// Observes, plans and applies, and returns what was done.
  @discardableResult
  package func converge(_ desired: [Resource]) async throws -> [Change] {
    let changes = try await changes(for: desired)
    guard !changes.isEmpty else { return [] }
    let result = try await run(script(for: desired, changes))
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return changes
  }

  package func reset() async throws -> Command.Result {
    try await run(HostScript.reset(cluster: "demo", manifest: manifest().entries))
  }

  /// What systemctl was asked for, without mere questions.
  package func unitCalls() -> [String] {
    (text(of: "/stub/log") ?? "").split(separator: "\n").map(String.init)
  }

  private static let systemctl = """
    #!/bin/sh
    words='' reloads=1
    for word; do
      case $word in
        --no-reload) reloads='' ;;
        -p | --no-block) ;;
        *) words="$words $word" ;;
      esac
    done
    set -f
    set -- $words
    set +f
    verb=$1 unit=$2
    case $verb in
      is-active)
        if [ -e "/stub/falling/$unit" ]; then echo activating; exit 3; fi
        if [ -e "/stub/active/$unit" ]; then echo active; exit 0; fi
        if [ -e "/stub/failing/$unit" ]; then echo failed; else echo inactive; fi
        exit 3
        ;;
      is-enabled)
        if [ -e "/stub/enabled/$unit" ]; then echo enabled; else echo disabled; exit 1; fi
        exit 0
        ;;
      show)
        # One of /stub/falling fails as often as its file says, once a look, with its second word, else another
        # status each time.
        case $words in
          ' show SubState Result ExecMainStatus '*)
            for unit; do :; done
            status=7 state=dead
            [ ! -e "/stub/active/$unit" ] || state=running
            if [ -e "/stub/falling/$unit" ]; then
              state=auto-restart
              read -r left status <"/stub/falling/$unit"
            fi
            printf 'Result=exit-code\\nExecMainStatus=%s\\nSubState=%s\\n' "${status:-$left}" "$state"
            exit 0
            ;;
          ' show NeedDaemonReload basic.target')
            if [ -e /stub/outdated ]; then echo NeedDaemonReload=yes; else echo NeedDaemonReload=no; fi
            exit 0
            ;;
          ' show MainPID '*)
            for unit; do :; done
            if [ -e "/stub/active/$unit" ]; then echo MainPID=1; else echo MainPID=0; fi
            exit 0
            ;;
          ' show ExecMainPID '*)
            for unit; do :; done
            read -r left status <"/stub/falling/$unit"
            echo "ExecMainPID=$left"
            echo "$((left - 1)) $status" >"/stub/falling/$unit"
            [ "$left" -gt 1 ] || rm "/stub/falling/$unit"
            exit 0
            ;;
        esac
        for unit; do
          case $unit in
            show | Id | SubState | UnitFileState | NeedDaemonReload) continue ;;
            LoadState | ActiveState) continue ;;
            ControlGroup) echo ControlGroup=; continue ;;
          esac
          load=not-found active=inactive enabled=''
          [ ! -e "/etc/systemd/system/$unit" ] || { load=loaded; enabled=disabled; }
          [ ! -e "/stub/active/$unit" ] || active=active
          [ ! -e "/stub/enabled/$unit" ] || enabled=enabled
          [ "$words" = " show LoadState $unit" ] && { echo "LoadState=$load"; continue; }
          [ "$words" = " show ControlGroup $unit" ] && continue
          printf 'Id=%s\\nLoadState=%s\\nActiveState=%s\\nUnitFileState=%s\\n' \\
            "$unit" "$load" "$active" "$enabled"
          case $words in
            *NeedDaemonReload*)
              need=no
              [ ! -e /stub/outdated ] || need=yes
              # All that a unit needs was read with it, such as the service of a timer.
              for file in /stub/read/*; do
                [ ! -e "$file" ] || [ "$unit" != '*' ] && [ "$unit" != "${file##*/}" ] ||
                  cmp -s "$file" "/etc/systemd/system/${file##*/}" || need=yes
              done
              echo "NeedDaemonReload=$need"
              ;;
          esac
          echo
        done
        exit 0
        ;;
    esac
    echo "$verb${unit:+ $unit}" >>/stub/log
    case $verb in
      start | restart | reload-or-restart)
        # One that reloads with an error goes on.
        [ "$verb" != reload-or-restart ] || [ ! -e "/stub/stubborn/$unit" ] || exit 1
        if [ -e "/stub/failing/$unit" ]; then
          rm -f "/stub/active/$unit"
          echo "Job for $unit failed." >&2
          exit 1
        fi
        : >"/stub/active/$unit"
        file=/etc/systemd/system/$unit
        mkdir -p /stub/read
        for new in /etc/systemd/system/*; do
          [ ! -f "$new" ] || [ -e "/stub/read/${new##*/}" ] || cp "$new" /stub/read
        done
        # One that does not stay is run to its end.
        if [ -e "$file" ] && grep -q '^Type=oneshot$' "$file" &&
          ! grep -q '^RemainAfterExit=' "$file"; then
          $(sed -n 's/^ExecStart=//p' "$file") >>/stub/journal 2>&1
          rm -f "/stub/active/$unit"
        fi
        ;;
      stop) rm -f "/stub/active/$unit" ;;
      # As systemd 257: then it takes all units for changed.
      enable)
        [ -e "/stub/enabled/$unit" ] || [ -n "$reloads" ] || : >/stub/outdated
        : >"/stub/enabled/$unit"
        ;;
      daemon-reload)
        rm -f /stub/outdated
        for file in /stub/read/*; do
          [ ! -e "$file" ] || cp "/etc/systemd/system/${file##*/}" "$file" 2>/dev/null || rm "$file"
        done
        ;;
      disable) rm -f "/stub/enabled/$unit" ;;
      mask) ln -sf /dev/null "/etc/systemd/system/$unit" ;;
      unmask) rm -f "/etc/systemd/system/$unit" ;;
    esac
    """
}

/// A script that did not end as the test expects.
package struct Unexpected: Error, CustomStringConvertible {
  package let description: String

  package init(_ result: Command.Result) {
    let events = result.output.split(separator: "\n").compactMap { line in
      HostScript.parse(resultLine: String(line))
    }
    let failures = events.filter { $0.phase == .fail }.map {
      "\($0.id): \($0.message) \($0.log)"
    }
    description =
      "exit \(result.exitCode): \(result.error) \(failures) "
      + (failures.isEmpty ? String(result.output.suffix(2000)) : "")
  }
}
