// SPDX-License-Identifier: Apache-2.0

/// A small script that a host's sh runs as root, and the command that starts it.
///
/// The user's login shell reads the command first, and may not be a POSIX shell. Therefore the
/// command has no single quote, backslash, exclamation mark or line break, and no secret. The
/// script reports its progress in lines that start with the session's token:
///
///     stderr  TOKEN sudo         the user is not root, so sudo follows
///     stderr  TOKEN password     sudo's prompt, after which we send the password
///     stdout  TOKEN ready        root's sh runs; earlier output is from the login shell
///     stderr  TOKEN exit N       the script's exit code; without it, the connection broke
struct RootScript: Sendable, Equatable {
  /// The script, which gets `parameters` as `$1`, `$2` and so on.
  let body: String
  let parameters: [String]

  /// Reads a complete script from standard input, and then runs it with an empty standard input.
  ///
  /// This way, no command can consume the rest of the script. The script arrives as one compound
  /// command (`framed`), so a truncated one is a syntax error and nothing runs.
  static let script = RootScript(
    body: #"(eval "exec 3<&-; $(cat <&3)") 3<&0 </dev/null"#,
    parameters: []
  )

  /// Like `script`, for a script of `length` bytes that reads the rest of standard input itself.
  static func reading(after length: Int) -> RootScript {
    RootScript(body: #"(eval "$(dd bs=1 count="$1" 2>/dev/null)")"#, parameters: [String(length)])
  }

  /// Returns `script` as one compound command.
  static func framed(_ script: String) -> String {
    "{ :\n\(script)\n}\n"
  }

  /// Receives a file on standard input.
  ///
  /// It has a temporary name until its digest is verified and it is on disk.
  static func upload(path: String, digest: String, mode: String) -> RootScript {
    RootScript(
      body: [
        "(",
        #"t=$1.$_kw.part; d=${1%/*};"#,
        #"if [ -d "$1" ]; then echo "$1 is a directory" >&2; exit 20; fi;"#,
        #"drop() { rm -f "$t"; }; trap drop EXIT; trap "exit 19" HUP INT PIPE TERM;"#,
        "umask 077;",
        #"mkdir -p "${d:-/}" || exit 20;"#,
        #"cat >"$t" || exit 21;"#,
        // OpenSSL uses the processor's SHA instructions, and is three times as fast as sha256sum.
        #"h=$(openssl dgst -sha256 -r <"$t" 2>/dev/null) || h=$(sha256sum <"$t" 2>/dev/null) ||"#,
        #"h=$(busybox sha256sum <"$t" 2>/dev/null) || exit 22;"#,
        #"h=${h%% *};"#,
        #"[ "$h" = "$2" ] || { echo "$h"; exit 23; };"#,
        #"chmod "$3" "$t" || exit 20;"#,
        #"sync "$t" 2>/dev/null || sync;"#,
        #"mv -f "$t" "$1" || exit 20;"#,
        #"sync "${d:-/}" 2>/dev/null || sync"#,
        ")",
      ].joined(separator: " "),
      parameters: [path, digest, mode]
    )
  }

  /// Sets the same environment for every script, independent of the login.
  private static let prelude =
    "cd /; umask 022; LC_ALL=C; export LC_ALL; "
    + "PATH=${PATH:+$PATH:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH; "

  /// Returns the command that runs the script as root, with sudo if the user is not root.
  ///
  /// `password`: whether sudo may ask for a password on standard input.
  func words(token: String, password: Bool) -> [String] {
    let sudo = password ? #"sudo -S -p "$_kw password""# : "sudo -n"
    let become =
      #"LC_ALL=C; export LC_ALL; _kw=$1; set -- sh -c "$0" sh "$@"; "#
      + #"if \#(DefaultVRF.isReachable); then set -- \#(DefaultVRF.entry) "$@"; fi; "#
      + #"if [ "$(id -u)" = 0 ]; then exec "$@"; fi; "#
      + #"echo "$_kw sudo" >&2; exec \#(sudo) "$@""#
    let script =
      Self.prelude + #"echo "$1 ready"; _kw=$1; shift; "# + body
      + #"; set -- $?; echo >&2; echo "$_kw exit $1" >&2; exit "$1""#
    return ["sh", "-c", become, script, token] + parameters
  }
}
