// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Catalog

struct SettingTableTests {
  @Test func theTableParsesCompletely() {
    #expect(SettingTable.standard.malformed == [])
    for component in KubernetesComponent.allCases {
      #expect(!SettingNames.flags(component).settings.isEmpty)
    }
    #expect(!SettingNames.etcdFlags.settings.isEmpty)
  }

  @Test(arguments: KubernetesComponent.allCases)
  func explainedAndPairedNamesExistInSomeMinor(component: KubernetesComponent) throws {
    for row in SettingNames.flags(component).settings {
      #expect(row.adoption != .convert || component == .proxy && row.field != nil, "\(row.name)")
      guard row.reason != nil || row.field != nil else { continue }
      #expect(Catalog.standard.record(flag: row.name, of: component) != nil, "\(row.name)")
      guard let field = row.field else { continue }
      let kind = try #require(component.configKind)
      #expect(Catalog.standard.record(field: field, of: kind) != nil, "\(field)")
    }
  }

  @Test func aRowDescribesItsFlagAndItsField() {
    let text = """
      $fixed: it is fixed
      kubelet kube-proxy
        --a* | adopt: replace if ["x", ""]
        --ab c.d | key: spec.e | reason: Why: so. | flag owned: $fixed | field value: 1
        --f | adopt: warn is open unless ["0"] | missing: keep true instead of false
      """
    let table = SettingTable(Array(text.utf8))
    let flags = table.sections[.flags(.proxy)]
    let reason = ComponentSetting.Reason(why: "Why: so.", specKey: "spec.e")
    let flag = ComponentSetting(name: "ab", field: "c.d", reason: reason, advice: "it is fixed")
    let field = ComponentSetting(name: "c.d", reason: reason, value: 1)
    #expect(table.malformed == [])
    #expect(flags?["ab"] == flag)
    #expect(table.sections[.fields(.kubelet)]?.rows == [field])
    #expect(flags?["abc"]?.adoption == .replaceIf(["x", ""]))
    #expect(flags?["f"]?.adoption == .warn("is open", unless: ["0"]))
    #expect(flags?["f"]?.whenMissing == .keep(true, insteadOf: false))
    #expect(flags?["fg"] == nil)
  }

  @Test(arguments: [
    "kubelets", "  --taken", "  --a --b", "  --a field", "  | owned: x", "  --a | owner: x",
    "  --a | owned", "  --a | owned: $unknown", "  --a | owned: x | flag owned: y",
    "  --a | field owned: x", "  --a | key: spec.a", "  --a | value: text", "  --a | adopt: warn x",
    "  --a | adopt: replace if [1]", "  --a | missing: keep 1",
  ])
  func aMalformedLineIsReported(line: String) {
    #expect(SettingTable(Array("etcd\n  --taken\n\(line)\n".utf8)).malformed == [line])
  }
}
