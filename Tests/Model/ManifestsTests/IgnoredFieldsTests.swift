// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

struct IgnoredFieldsTests {
  @Test(arguments: [
    ("/a", "{a: 1, b: 1}", "{a: 2, b: 2}", "{a: 2, b: 1}"),
    ("/a", "{a: 1, b: 1}", "{b: 2}", "{b: 1}"),
    ("/a/b", "{c: 1}", "{a: {b: 2}}", "{c: 1}"),
    ("/a/b", "{a: 1}", "{a: {b: 2}}", "{a: 1}"),
    ("/a~1b~0", "{a/b~: 1}", "{a/b~: 2}", "{a/b~: 2}"),
    ("/a/1", "{a: [1, 1]}", "{a: [2, 2]}", "{a: [1, 2]}"),
    ("/a/*/b", "{a: [{c: 1}, {c: 1}]}", "{a: [{b: 2, c: 2}]}", "{a: [{b: 2, c: 1}, {c: 1}]}"),
    (
      "/a/0/b", "{a: [{name: x, b: 1}]}", "{a: [{name: z, b: 2}, {name: x, b: 3}]}",
      "{a: [{name: x, b: 3}]}"
    ),
  ])
  func onlyTheseFieldsKeepTheirValues(path: String, own: String, live: String, expected: String)
    throws
  {
    let values = [own, live, expected].compactMap(ManifestReader.document)
    try #require(values.count == 3)
    var object = APIObject(values[0], reason: "")
    object.ignoredFields = [path]
    #expect(object.keepingIgnoredFields(of: values[1]).content == values[2])
  }
}
