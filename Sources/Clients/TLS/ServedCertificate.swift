// SPDX-License-Identifier: Apache-2.0

import NIOCore
import NIOPosix
package import NIOSSL
import Values

/// Reads the certificate of a TLS server without trusting it.
package enum ServedCertificate {
  /// Whether the server at `address` serves this certificate, in PEM.
  /// - Throws: `Failure` (`unreachable`), and errors of a certificate that cannot be parsed.
  package static func isServed(_ certificate: String, at address: String) async throws -> Bool {
    let wanted = try NIOSSLCertificate.fromPEMBytes(Array(certificate.utf8)).first
    return try await read(at: address) == wanted
  }

  /// Returns the certificate of the server at `address` (`10.0.0.1:6443`).
  /// - Throws: `Failure` (`unreachable`).
  package static func read(at address: String) async throws -> NIOSSLCertificate {
    let parts = address.split(separator: ":").map(String.init)
    guard parts.count == 2, let port = Int(parts[1]) else {
      throw Failure(.internalError, "'\(address)' is not an address with a port")
    }
    return try await read(host: parts[0], port: port)
  }

  /// Returns the certificate of the server at a port of `host`, a name or an address.
  /// - Throws: `Failure` (`unreachable`).
  package static func read(host: String, port: Int) async throws -> NIOSSLCertificate {
    let address = "\(host):\(port)"
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.certificateVerification = .noHostnameVerification
    // Use an empty trust store: the default would load this machine's CA certificates, which may be
    // missing.
    configuration.trustRoots = .certificates([])
    // Servers with several names choose their certificate by SNI, which does not allow IP
    // addresses.
    let isName = (try? SocketAddress(ipAddress: host, port: port)) == nil
    do {
      let context = try NIOSSLContext(configuration: configuration)
      let loop = MultiThreadedEventLoopGroup.singleton.next()
      let shown = loop.makePromise(of: NIOSSLCertificate.self)
      let connecting = ClientBootstrap(group: loop).connectTimeout(.seconds(5))
        .channelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            let handler = try NIOSSLClientHandler(
              context: context,
              serverHostname: isName ? host : nil,
              customVerificationCallback: { chain, verdict in
                if let leaf = chain.first { shown.succeed(leaf) }
                // The certificate is enough: never open a session with an unverified server.
                verdict.succeed(.failed)
              }
            )
            try channel.pipeline.syncOperations.addHandler(handler)
          }
        }.connect(host: host, port: port)
      connecting.whenComplete { outcome in
        switch outcome {
        case .success(let channel):
          channel.closeFuture.whenComplete { _ in
            shown.fail(Failure(.unreachable, "\(address) ended the TLS handshake"))
          }
        case .failure(let error): shown.fail(error)
        }
      }
      loop.scheduleTask(in: .seconds(10)) {
        shown.fail(Failure(.unreachable, "\(address) did not answer within 10 s"))
      }
      let certificate = try await shown.futureResult.get()
      connecting.whenSuccess { $0.close(promise: nil) }
      return certificate
    } catch let failure as Failure {
      throw failure
    } catch {
      throw Failure(.unreachable, "no TLS at \(address)", why: ConnectionErrorText.text(of: error))
    }
  }
}
