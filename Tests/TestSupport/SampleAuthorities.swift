// SPDX-License-Identifier: Apache-2.0

/// A CA and its successor, which expires first; their keys were not kept.
package enum SampleAuthorities {
  /// Valid from 2024 to 2034.
  package static let old: String = """
    -----BEGIN CERTIFICATE-----
    MIIBLDCB06ADAgECAgIH6DAKBggqhkjOPQQDAjAVMRMwEQYDVQQDDAprdWJlcm5l
    dGVzMB4XDTI0MDEwMTAwMDAwMFoXDTM0MDEwMTAwMDAwMFowFTETMBEGA1UEAwwK
    a3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHR9787JpQyXJSsm
    1AGk+IxLA/5h9Lt5r5Un3oTVJzCbIif01xI5uArizW+6qKm2BVXFvzrC2MWXeX0I
    b0YrQq6jEzARMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhAPP7
    m9gIUtWCYFOEWwlh+p+9Ai9jAeuVg36pDjZYlJLoAiBDbeo9ZA7GSR/EMmTxlNx7
    0aqwDSYI79kkqca7N7hNZg==
    -----END CERTIFICATE-----

    """

  /// Valid from 2026 to 2031.
  package static let new: String = """
    -----BEGIN CERTIFICATE-----
    MIIBLDCB06ADAgECAgIH6jAKBggqhkjOPQQDAjAVMRMwEQYDVQQDDAprdWJlcm5l
    dGVzMB4XDTI2MDEwMTAwMDAwMFoXDTMxMDEwMTAwMDAwMFowFTETMBEGA1UEAwwK
    a3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABCAy1ZN5BhKqn5nE
    UOQjkh8s+Xc11zPA61dv4e39CGepWclbXsvJNVhz+VdbdOD17aB6ipUsAcCdI3xU
    5WNnGs2jEzARMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhALxP
    CyUoholLupMF83iEcHyCD7PHPPLB69/GMQ/I5sVoAiBCpXDvkbpYdOCPr0VfE96e
    n+1Pz68/qh3yFxWPW1yfIg==
    -----END CERTIFICATE-----

    """
}
