// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// A flag or a field as people write it, and what becomes of it with Kubernetes 1.34.
struct SettingExample: Sendable {
  enum Outcome: Sendable, Equatable {
    /// The binary accepts it as it is written.
    case kept
    case becomes(String)
    /// With a part of the advice.
    case refused(String)
  }

  enum Location: String, Sendable {
    case api = "kube-apiserver"
    case controllers = "kube-controller-manager"
    case scheduler = "kube-scheduler"
    case kubelet
    case etcd
    case kubeletFile
    case proxyFile
    case schedulerFile

    var isFile: Bool { [.kubeletFile, .proxyFile, .schedulerFile].contains(self) }
  }

  let place: Location
  let name: String
  /// In YAML.
  let written: String
  let outcome: Outcome

  init(_ place: Location, _ name: String, _ written: String, _ outcome: Outcome) {
    self.place = place
    self.name = name
    self.written = written
    self.outcome = outcome
  }

  /// Returns what the binary would get without a conversion.
  func unconverted(_ yaml: String) throws -> JSONValue? {
    let node = try YAMLReader.document("a: \(yaml)", file: "")?["a"]
    return place.isFile ? node?.value : node?.text.map(JSONValue.string)
  }

  /// Reads a spec with the setting, and returns its value there and the messages.
  func read() -> (value: JSONValue?, messages: [String]) {
    let setting = "\(place.isFile ? "config" : "flags"): {\(name): \(written)}"
    let (anchor, line): (String, String) =
      switch place {
      case .api: ("controlPlane:\n", "    apiServer: {\(setting)}")
      case .controllers: ("controlPlane:\n", "    controllerManager: {\(setting)}")
      case .scheduler, .schedulerFile: ("controlPlane:\n", "    scheduler: {\(setting)}")
      case .kubelet, .kubeletFile: ("\nspec:\n", "  hostDefaults: {kubelet: {\(setting)}}")
      case .etcd: ("\nspec:\n", "  etcd: {\(setting)}")
      case .proxyFile: ("proxy:\n", "      \(setting)")
      }
    let text = SpecFixture.text.replacing("v1.30.4", with: "v1.34.3")
    let result = SpecFixture.read(text.replacing(anchor, with: "\(anchor)\(line)\n"))
    let errors = result.diagnostics.filter { $0.severity == .error }
    return (result.spec.flatMap(value(in:)), errors.map(\.description))
  }

  private func value(in spec: ClusterSpec) -> JSONValue? {
    func flag(_ flags: FlagValues) -> JSONValue? { flags[name]?.first.map(JSONValue.string) }
    return switch place {
    case .api: flag(spec.controlPlane.apiServerFlags)
    case .controllers: flag(spec.controlPlane.controllerManagerFlags)
    case .scheduler: flag(spec.controlPlane.scheduler.flags)
    case .kubelet: flag(spec.hosts[1].kubelet.flags)
    case .etcd: flag(spec.etcd.flags)
    case .kubeletFile: spec.hosts[1].kubelet.config[name]
    case .proxyFile: spec.network.proxyConfig[name]
    case .schedulerFile: spec.controlPlane.scheduler.config[name]
    }
  }

  /// Values that the binaries validate at startup; a test runs them to check.
  static let parsed: [Self] = [
    Self(.api, "profiling", "False", .kept),
    Self(.api, "profiling", "0", .kept),
    Self(.api, "profiling", "t", .kept),
    Self(.api, "profiling", "no", .becomes("false")),
    Self(.api, "profiling", "'On'", .becomes("true")),
    Self(.api, "profiling", "disabled", .refused("true or false")),
    Self(.api, "profiling", "''", .refused("true or false")),
    Self(.api, "event-ttl", "1h30m", .kept),
    Self(.api, "event-ttl", ".5h", .kept),
    Self(.api, "event-ttl", "0", .kept),
    Self(.api, "event-ttl", "-5µs", .kept),
    Self(.api, "event-ttl", "3600", .refused("duration")),
    Self(.api, "event-ttl", "7d", .refused("duration")),
    Self(.api, "event-ttl", "1h 30m", .refused("duration")),
    Self(.api, "event-ttl", "1H", .refused("duration")),
    Self(.api, "event-ttl", "9999999h", .refused("duration")),
    Self(.api, "max-requests-inflight", "1_000", .kept),
    Self(.api, "max-requests-inflight", "0x10", .kept),
    Self(.api, "max-requests-inflight", "+010", .kept),
    Self(.api, "max-requests-inflight", "1e3", .becomes("1000")),
    Self(.api, "max-requests-inflight", "800.0", .becomes("800")),
    Self(.api, "max-requests-inflight", "1k", .refused("whole number")),
    Self(.api, "goaway-chance", ".001", .kept),
    Self(.api, "goaway-chance", "1e-3", .kept),
    Self(.api, "goaway-chance", "1%", .refused("a number")),
    Self(.api, "audit-log-format", "no", .kept),
    Self(.api, "log-text-info-buffer-size", "1.5Gi", .kept),
    Self(.api, "log-text-info-buffer-size", "1e3", .kept),
    Self(.api, "log-text-info-buffer-size", "500m", .kept),
    Self(.api, "log-text-info-buffer-size", "1K", .refused("quantity")),
    Self(.api, "log-text-info-buffer-size", "50MB", .refused("quantity")),
    Self(.api, "log-text-info-buffer-size", "1 Gi", .refused("quantity")),
    Self(.controllers, "node-monitor-grace-period", "40", .refused("duration")),
    Self(.controllers, "kube-api-qps", "50.5", .kept),
    Self(.controllers, "kube-api-burst", "50.5", .refused("whole number")),
    Self(.controllers, "kube-api-burst", "3000000000", .refused("up to 2147483647")),
    Self(.scheduler, "v", "08", .kept),
    Self(.scheduler, "v", "debug", .refused("whole number")),
    Self(.kubelet, "serialize-image-pulls", "off", .becomes("false")),
    Self(.kubelet, "system-reserved", "cpu=1", .kept),
    Self(.etcd, "quota-backend-bytes", "8589934592", .kept),
    Self(.etcd, "quota-backend-bytes", "8e9", .becomes("8000000000")),
    Self(.etcd, "quota-backend-bytes", "8Gi", .refused("without a unit")),
    Self(.etcd, "heartbeat-interval", "100ms", .refused("without a unit")),
    Self(.etcd, "heartbeat-interval", "-1", .refused("non-negative")),
    Self(.etcd, "auto-compaction-retention", "8", .kept),
    Self(.etcd, "auto-compaction-retention", "30m", .kept),
    Self(.etcd, "enable-pprof", "yes", .becomes("true")),
    Self(.kubeletFile, "systemReserved", "{cpu: 500m, memory: 1Gi}", .kept),
    Self(
      .kubeletFile,
      "systemReserved",
      "{cpu: 1, pid: 1000}",
      .becomes("{cpu: '1', pid: '1000'}")
    ),
    Self(.kubeletFile, "systemReserved", "{memory: 512}", .refused("with a unit")),
    Self(.kubeletFile, "systemReserved", "cpu=1", .refused("mapping")),
    Self(.kubeletFile, "kubeReserved", "{cpu: 0.50}", .becomes("{cpu: '0.50'}")),
    Self(.kubeletFile, "evictionHard", "{nodefs.available: 7.5%, pid.available: '100'}", .kept),
    Self(.kubeletFile, "evictionHard", "{nodefs.available: 10}", .refused("percentage")),
    Self(.kubeletFile, "imageMinimumGCAge", "2m", .kept),
    Self(.kubeletFile, "imageMinimumGCAge", "0", .becomes("'0'")),
    Self(.kubeletFile, "imageMinimumGCAge", "120", .refused("duration")),
    Self(.kubeletFile, "imageMinimumGCAge", "1d", .refused("duration")),
    Self(.kubeletFile, "serializeImagePulls", "no", .kept),
    Self(.kubeletFile, "serializeImagePulls", "'false'", .becomes("false")),
    Self(.kubeletFile, "serializeImagePulls", "0", .refused("true or false")),
    Self(.kubeletFile, "maxPods", "1e2", .kept),
    Self(.kubeletFile, "maxPods", "'200'", .becomes("200")),
    Self(.kubeletFile, "maxPods", "1.5", .refused("whole number")),
    Self(.kubeletFile, "podPidsLimit", "-1", .kept),
    Self(.kubeletFile, "memoryThrottlingFactor", "1", .kept),
    Self(.kubeletFile, "memoryThrottlingFactor", "'0.8'", .becomes("0.8")),
    Self(.kubeletFile, "containerLogMaxSize", "''", .kept),
    Self(.kubeletFile, "containerLogMaxSize", "50", .refused("with a unit")),
    Self(.kubeletFile, "reservedSystemCPUs", "0", .becomes("'0'")),
    Self(.kubeletFile, "reservedSystemCPUs", "[0, 1]", .refused("must be text")),
    Self(.kubeletFile, "resolvConf", "no", .refused("must be text")),
    Self(
      .kubeletFile,
      "cpuManagerPolicyOptions",
      "{full-pcpus-only: true}",
      .becomes("{full-pcpus-only: 'true'}")
    ),
    Self(.kubeletFile, "allowedUnsafeSysctls", "[net.*]", .kept),
    Self(.kubeletFile, "allowedUnsafeSysctls", "net.*", .becomes("[net.*]")),
    Self(.kubeletFile, "allowedUnsafeSysctls", "'net.*,kernel.sem'", .refused("list")),
    Self(
      .kubeletFile,
      "allowedUnsafeSysctls",
      "[{net.core.somaxconn: 1}]",
      .refused("must be text")
    ),
    Self(.kubeletFile, "logging", "{flushFrequency: 5000000000}", .kept),
    Self(.kubeletFile, "logging", "{flushFrequency: 5s}", .kept),
    Self(.kubeletFile, "logging", "{options: {json: {infoBufferSize: 0}}}", .kept),
    Self(.kubeletFile, "shutdownGracePeriod", "0s", .kept),
    Self(.kubeletFile, "shutdownGracePeriod", "500ms", .refused("at least 1s")),
    Self(.kubeletFile, "shutdownGracePeriod", "-5s", .refused("at least 1s")),
    Self(
      .kubeletFile,
      "shutdownGracePeriodCriticalPods",
      "1m",
      .refused("raise shutdownGracePeriod")
    ),
    Self(.proxyFile, "ipvs", "{strictARP: yes}", .kept),
    Self(.proxyFile, "ipvs", "{strictARP: 'true'}", .becomes("{strictARP: true}")),
    Self(.proxyFile, "ipvs", "{syncPeriod: 30}", .refused("duration")),
    Self(.proxyFile, "nodePortAddresses", "primary", .becomes("[primary]")),
    Self(.schedulerFile, "percentageOfNodesToScore", "'50'", .becomes("50")),
    Self(.schedulerFile, "percentageOfNodesToScore", "50%", .refused("whole number")),
    Self(.schedulerFile, "profiles", "[{schedulerName: a}]", .kept),
    Self(.schedulerFile, "profiles", "{schedulerName: a}", .refused("list")),
  ]

  /// Values that only a running binary validates, or that do not reach it as they are.
  static let used: [Self] = [
    Self(.kubelet, "anonymous-auth", "False", .kept),
    Self(.kubelet, "anonymous-auth", "no", .becomes("false")),
    Self(.kubelet, "anonymous-auth", "True", .refused("access control")),
    Self(.proxyFile, "ipvs", "{tcpTimeout: null}", .kept),
    Self(.kubeletFile, "containerLogMaxSize", "50MB", .refused("such as 500Mi")),
    Self(.kubeletFile, "systemReserved", "{cpu: half}", .refused("quantity")),
    Self(.kubeletFile, "evictionHard", "{nodefs.available: 110%}", .refused("percentage")),
    Self(.kubeletFile, "evictionSoftGracePeriod", "{memory.available: 90}", .refused("duration")),
    Self(.api, "audit-log-path", "'-'", .kept),
    Self(.api, "audit-log-path", "''", .kept),
    Self(.api, "audit-log-path", "/var/log/audit.log", .kept),
    Self(.api, "audit-log-path", "/etcetera/audit.log", .kept),
    Self(.api, "audit-log-path", "/etc/audit.log", .refused("cannot write")),
    Self(.api, "audit-log-path", "/var/../home/a/audit.log", .refused("cannot write")),
    Self(.api, "audit-log-path", "/dev/stdout", .refused("cannot write")),
    Self(.api, "audit-log-path", "/data/audit/", .refused("is a directory")),
    Self(.api, "audit-log-path", "/var/log/kubernetes/audit", .refused("is a directory")),
    Self(.etcd, "heartbeat-interval", "[100, 200]", .refused("one value")),
  ]
}
