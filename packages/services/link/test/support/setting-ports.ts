import { KafkaError } from '@gregor/client'
import type { LinkChange } from '@gregor/metadata'
import { alterClientQuotas } from '../../../../broker/controller/src/core/admin/alter-client-quotas.ts'
import { updateFeatures } from '../../../../broker/controller/src/core/admin/update-features.ts'
import { changeLinks } from '../../../../broker/controller/src/core/links/change-links.ts'
import { CoreHarness } from '../../../../broker/controller/test/support/core-harness.ts'
import type { SettingPorts } from '../../src/state/settings/store-settings.ts'
import { linkWith } from './state.ts'

/** A real controller with link `dr`, and the ports through which settings reach it. */
export function settingPorts(brokers = [1], entries: Record<string, string> = {}) {
  const controller = new CoreHarness(entries)
  controller.up(...brokers)
  const apply = (change: LinkChange): void => {
    const refusal = controller.ask(changeLinks(change))
    if (refusal !== undefined) throw new KafkaError(refusal.message, { code: refusal.code })
  }
  apply({ kind: 'create-link', link: linkWith() })
  const request = async ({ name }: { name: string }, message: { featureUpdates: object[] }) => {
    if (name === 'AlterClientQuotas') return controller.ask((state) => alterClientQuotas(state, message as never))
    const featureUpdates = message.featureUpdates.map((update) => ({ ...update, upgradeType: 1 }))
    return controller.ask((state) => updateFeatures(state, { featureUpdates } as never))
  }
  const change = async (one: LinkChange) => apply(one)
  const ports = { image: controller.image, local: { cluster: { request } }, change } as unknown as SettingPorts
  return { controller, ports, apply }
}
