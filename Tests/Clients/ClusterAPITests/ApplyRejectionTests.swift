// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import ClusterAPI

/// The messages have the forms of kube-apiserver 1.18 and 1.34.
@Suite struct ApplyRejectionTests {
  private static let object: JSONValue = [
    "dat": [:], "data": ["a": "", "a.txt": 1],
    "containers": [["name": "a"], ["name": "b", "ports": [["containerPort": 80, "nam": ""]]]],
  ]

  private func refusal(_ status: Int, _ answer: JSONValue) -> ApplyResult.Rejection {
    ApplyResult.Rejection(SecureClient.Reply(status: status, body: answer.encoded), to: Self.object)
  }

  @Test(arguments: [
    (".dat: field not declared in schema", "dat", "dat: field not declared in schema"),
    (".data.a.txt: expected string, got &{1}", "data.a.txt", "data.a.txt: expected string"),
    ("errors:\n  .dat: unknown\n  .data: unknown", "dat", "dat: unknown; data: unknown"),
    (
      #".containers[name="b"].ports[containerPort=80,protocol="TCP"].nam: unknown"#,
      "containers[1].ports[0].nam",
      #"containers[name="b"].ports[containerPort=80,protocol="TCP"].nam: unknown"#
    ),
    (#".containers[name="c"].x: y"#, "containers", #"containers[name="c"].x: y"#),
  ])
  func aMistakeWithStatus500Lasts(error: String, field: String, message: String) {
    let text = "failed to create typed patch object (/t; /v1, Kind=ConfigMap): \(error)"
    let found = refusal(500, ["message": .string(text)])
    #expect(!found.mayPass && found.field == field && found.message == message, "\(found)")
  }

  @Test(arguments: [
    "etcdserver: leader changed", "Internal error occurred: failed calling webhook \"a.b.c\"",
    "failed to convert new object to proper version: conversion webhook for a/v1 failed",
  ])
  func anOutageMayPass(message: String) {
    #expect(refusal(500, ["message": .string(message)]).mayPass)
  }

  @Test(arguments: [
    (#"Invalid value: {"env":{"key":"secret"}}: field is immutable"#, "field is immutable"),
    (#"Invalid value: core.Spec{Env:"a}: secret"}: field is immutable"#, "field is immutable"),
    (#"Invalid value: "{\"a\":\"secret\"}": bad, error found in #10 byte of secret"#, "bad"),
    ("Invalid value: 3: field is immutable", "Invalid value: 3: field is immutable"),
    ("Forbidden: spec is immutable\n-  secret", "Forbidden: spec is immutable"),
  ])
  func theReasonIsShownWithoutTheObject(cause: String, shown: String) {
    let causes: JSONValue = [["field": "spec", "message": .string(cause)]]
    let found = refusal(422, ["message": .string(cause), "details": ["causes": causes]])
    #expect(found.isInvalid && found.message == "spec: \(shown)", "\(found)")
  }

  @Test func aLongMessageKeepsItsEnd() {
    let text = String(repeating: "x", count: 5000) + " is denied"
    let found = refusal(400, ["message": .string(text)]).message
    #expect(found.hasSuffix(" is denied") && found.count < 410)
  }
}
