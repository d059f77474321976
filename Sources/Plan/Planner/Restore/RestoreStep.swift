// SPDX-License-Identifier: Apache-2.0

package import Components

/// One idempotent step of a restore.
package enum RestoreStep: Sendable, Equatable {
  case announce(String)
  /// `arguments` are by host name.
  case run(EtcdRestore.Work, EtcdRestore, arguments: [String: [String]] = [:])
  /// Writes the restore record and the etcd record to the state directory together.
  case record(RestoreRecord?, EtcdRecord)

  /// The step's text in a plan; nil for bookkeeping steps.
  var words: String? {
    switch self {
    case .run(.stop, _, _): "stop kubelets, proxies and controllers"
    case .run(.close, _, _): "stop the API server"
    case .run(.refresh, _, _): "stop the member, and take its newest data"
    case .run(.switch, _, _): "stop the servers, and set etcd's data aside"
    case .run(.undo, _, _): "put the previous data and files back"
    case .run(.resume, _, _): "start the services that ran before"
    case .run, .announce, .record: nil
    }
  }
}
