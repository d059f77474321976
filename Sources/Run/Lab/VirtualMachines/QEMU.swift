// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// The command that boots a virtual machine once; its paths are relative to the machine's directory.
struct QEMU: Sendable, Equatable {
  enum Accelerator: String, Sendable {
    case kvm = "KVM"
    case emulation = "software emulation"
  }

  /// The QEMU machine type for an architecture.
  struct Board: Sendable, Equatable {
    var architecture: Architecture
    var binary: String
    /// The Debian package with `binary`.
    var package: String
    var model: String
    /// A processor without the features that are slow to emulate, such as AVX and pointer
    /// authentication.
    var emulatedProcessor: String
    /// The guest's name for its serial port.
    var console: String
  }

  let board: Board
  let accelerator: Accelerator
  /// In bytes.
  let memory: Int
  let ports: [LabNetwork.Port]
  var kernelArguments: [String] = ["root=/dev/vda", "rw"]
  var initialRAMDisk: String = "lower/boot/initrd.img"
  /// The options of each disk, starting with /dev/vda.
  var drives: [String] = ["file=disk", "file=swap"]
  /// For a guest that is mostly idle, a second one costs more than it gains on a small machine.
  var emulatedProcessors: Int = 1

  /// Under software emulation on a busy machine, a login takes several seconds, and uses
  /// processor time that the boot needs.
  static let pace = MachineTimeouts(boot: .seconds(900), greeting: 60, pause: .seconds(2))

  /// The console goes to standard error, and QEMU's events to standard output.
  var words: [String] {
    // The console is a file, whose last lines are quoted in errors.
    var kernel = ["net.ifnames=0", "systemd.show_status=1", "TERM=dumb"]
    if accelerator == .emulation {
      // An emulated processor cannot speculate, and its timers are late on a busy machine.
      kernel += ["mitigations=off", "no_timer_check", "tsc=reliable"]
    }
    var words = board.words(accelerator, memory: memory, kernel: kernel + kernelArguments)
    words += ["-smp", "\(accelerator == .kvm ? 2 : emulatedProcessors)", "-initrd", initialRAMDisk]
    words += ["-chardev", "file,id=console,path=/dev/stderr,append=on"]
    words += ["-serial", "chardev:console", "-qmp", "stdio", "-device", "virtio-rng-pci"]
    for drive in drives {
      // The machine's page cache outlives QEMU, so a guest whose power is cut loses no more than
      // with a real disk.
      words += ["-drive", "\(drive),format=raw,if=virtio,cache=unsafe"]
    }
    for port in ports {
      words += [
        "-netdev", "tap,id=\(port.name),ifname=\(port.name),script=no,downscript=no",
        "-device", "virtio-net-pci,netdev=\(port.name),mac=\(port.hardwareAddress),romfile=",
      ]
    }
    return words
  }
}

extension QEMU.Board {
  static let amd64 = Self(
    architecture: .amd64,
    binary: "qemu-system-x86_64",
    package: "qemu-system-x86",
    model: "q35",
    emulatedProcessor: "qemu64,+aes,+pclmulqdq,+ssse3,+sse4.1,+sse4.2,+popcnt",
    console: "ttyS0"
  )

  private static let all: [Self] = [
    amd64,
    Self(
      architecture: .arm64,
      binary: "qemu-system-aarch64",
      package: "qemu-system-arm",
      model: "virt,gic-version=max",
      emulatedProcessor: "cortex-a72",
      console: "ttyAMA0"
    ),
  ]

  init?(_ architecture: Architecture) {
    guard let board = Self.all.first(where: { $0.architecture == architecture }) else { return nil }
    self = board
  }

  func missingPrerequisites(searchPath: String) -> [MissingPrerequisite] {
    let missing = Prerequisites.missing([(binary, self.package)], in: searchPath)
    if Files.exists("/dev/net/tun") { return missing }
    return missing + [MissingPrerequisite(what: "the kernel has no /dev/net/tun: modprobe tun")]
  }

  /// Returns the command that boots the kernel with the arguments `kernel`, and exits on reboot.
  fileprivate func words(
    _ accelerator: QEMU.Accelerator,
    memory: Int,
    kernel: [String]
  ) -> [String] {
    let processor =
      switch accelerator {
      case .kvm: ["-accel", "kvm", "-cpu", "host"]
      case .emulation: ["-accel", "tcg", "-cpu", emulatedProcessor]
      }
    return [binary, "-machine", model] + processor + [
      "-m", "\(memory >> 20)", "-nodefaults", "-display", "none", "-no-reboot",
      "-kernel", "lower/boot/vmlinuz",
      "-append", (["console=\(console)", "quiet"] + kernel).joined(separator: " "),
    ]
  }

  /// Boots the kernel with KVM and without a disk: it reports that on its console, and reboots.
  var probe: [String] {
    ["timeout", "--foreground", "--signal=KILL", "5"]
      + words(.kvm, memory: 256 << 20, kernel: ["panic=-1"])
      + ["-serial", "stdio"]
  }

  /// Returns KVM if it boots the kernel of the machine in `directory` within seconds.
  ///
  /// Inside another virtual machine, /dev/kvm may exist although guests hang or crash.
  func accelerator(in directory: String) async throws -> QEMU.Accelerator {
    guard architecture.runsHere, Files.exists("/dev/kvm") else { return .emulation }
    return QEMU.Accelerator(after: try await LocalCommand(probe, directory: directory).outcome())
  }
}

extension QEMU.Accelerator {
  /// A processor that crashes before the kernel has a console also reboots, but prints nothing.
  init(after probe: LocalCommand.Outcome) {
    self = probe.exitCode == 0 && !probe.output.isEmpty ? .kvm : .emulation
  }
}
