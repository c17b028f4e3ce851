import { gregorVersion, LARGE_CLUSTER_LEVEL } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { ClientWorld, Workload } from '../types.ts'
import { ClientProcess } from './client/client-process.ts'

export interface LevelsSettings {
  /** If set, the `gregor.version` level is lowered and raised again at this interval. */
  readonly togglesEveryMs: number | undefined
}

const UpgradeType = { upgrade: 1, safeDowngrade: 2 } as const

/** Simulates an operator who enables the metadata formats for large clusters, and who may later disable them. */
export class LevelsWorkload implements Workload {
  readonly name = 'levels'
  readonly #process: ClientProcess
  readonly #settings: LevelsSettings
  #changes = 0
  readonly idle = true

  constructor(world: ClientWorld, settings: LevelsSettings) {
    this.#process = new ClientProcess(world, { name: 'levels', topics: [] })
    this.#settings = settings
  }

  async prepare(): Promise<void> {
    while (!(await this.#set(LARGE_CLUSTER_LEVEL, UpgradeType.upgrade))) await this.#process.pause()
  }

  start(): void {
    const { togglesEveryMs } = this.#settings
    if (togglesEveryMs === undefined) return
    this.#process.live(async () => {
      for (;;) {
        await this.#process.sleep(togglesEveryMs)
        await this.#set(LARGE_CLUSTER_LEVEL - 1, UpgradeType.safeDowngrade)
        await this.#process.sleep(togglesEveryMs)
        await this.#set(LARGE_CLUSTER_LEVEL, UpgradeType.upgrade)
      }
    })
  }

  stop(): void {
    this.#process.die()
  }

  counts(): Readonly<Record<string, number>> {
    return { levelChanges: this.#changes }
  }

  /**
   * Nothing to check here. The checkers already verify that all nodes have the same metadata at both feature levels.
   */
  async check(): Promise<void> {}

  async #set(maxVersionLevel: number, upgradeType: number): Promise<boolean> {
    const featureUpdates = [{ feature: gregorVersion.name, maxVersionLevel, upgradeType }]
    const request = { api: UpdateFeaturesApi, message: { timeoutMs: 2_000, featureUpdates } }
    const response = await this.#process.ask(this.#process.client.anyBroker(), request)
    const isSet = response?.errorCode === ErrorCode.NONE
    if (isSet) this.#changes++
    return isSet
  }
}
