import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import {
  DescribeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsResponsePartition
} from '@gregor/protocol/messages/describe-share-group-offsets'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { type ClientProcess, CoordinatorKind } from '../../client/client-process.ts'
import { CoordinatorLink } from '../../client/coordinator-link.ts'
import { checkCode } from '../../history/codes.ts'
import { groupConfigs, type GroupSettings, type QueueEnvironment, queueTopics } from '../settings.ts'

const SET = 0

export class GroupAdmin {
  readonly #process: ClientProcess
  readonly #group: GroupSettings
  readonly #coordinator: CoordinatorLink

  constructor(process: ClientProcess, group: GroupSettings) {
    this.#process = process
    this.#group = group
    this.#coordinator = new CoordinatorLink(process, { kind: CoordinatorKind.group, key: group.groupId })
  }

  /**
   * Sets the group's configs and waits until all brokers have them. The start offset is determined when the first
   * member joins.
   */
  async configure(): Promise<void> {
    const process = this.#process
    const resource = { resourceType: ConfigResourceType.group, resourceName: this.#group.groupId }
    const configs = Object.entries(groupConfigs(this.#group)).map(([name, value]) => {
      return { name, configOperation: SET, value }
    })
    const message = { resources: [{ ...resource, configs }], validateOnly: false }
    for (;;) {
      const response = await process.ask(process.client.anyBroker(), { api: IncrementalAlterConfigsApi, message })
      const result = response?.responses[0]
      if (result !== undefined) checkCode('IncrementalAlterConfigs', result.errorCode, `${result.errorMessage}`)
      if (result?.errorCode === ErrorCode.NONE) break
      await process.pause()
    }
    const request = { api: DescribeConfigsApi, message: { resources: [{ ...resource, configurationKeys: null }] } }
    for (const nodeId of process.world.brokerIds) {
      for (;;) {
        const reported = (await process.ask(nodeId, request))?.results[0]?.configs ?? []
        if (configs.every(({ name, value }) => reported.some((one) => one.name === name && one.value === value))) break
        await process.pause()
      }
    }
  }

  /**
   * Sets the group's start offsets, and retries until the group is empty and the change succeeds. Returns true if every
   * request got a response.
   */
  async reset(startOffsets: readonly number[], onStep: QueueEnvironment['onStep']): Promise<boolean> {
    const partitions = startOffsets.map((startOffset, partitionIndex) => ({ partitionIndex, startOffset }))
    const message = { groupId: this.#group.groupId, topics: [{ topicName: queueTopics.jobs, partitions }] }
    for (let allAnswered = true, failures = 0; ; failures++) {
      onStep('reset', await this.#coordinator.node())
      const response = await this.#coordinator.ask({ api: AlterShareGroupOffsetsApi, message })
      const responses = response === undefined ? [] : [response, ...response.responses.flatMap((one) => one.partitions)]
      for (const { errorCode } of responses) checkCode('AlterShareGroupOffsets', errorCode, this.#group.groupId)
      if (response === undefined) allAnswered = false
      else if (responses.every(({ errorCode }) => errorCode === ErrorCode.NONE)) return allAnswered
      this.#coordinator.isLost(response?.errorCode)
      await this.#process.pause(failures)
    }
  }

  /** Fetches the offsets once. Partitions whose offsets were unavailable are omitted. */
  async offsets(partitions: readonly number[]): Promise<DescribeShareGroupOffsetsResponsePartition[]> {
    const { groupId } = this.#group
    const message = { groups: [{ groupId, topics: [{ topicName: queueTopics.jobs, partitions }] }] }
    const group = (await this.#coordinator.ask({ api: DescribeShareGroupOffsetsApi, message }))?.groups[0]
    this.#coordinator.isLost(group?.errorCode)
    if (group === undefined) return []
    const responses = group.topics[0]?.partitions ?? []
    for (const { errorCode } of [group, ...responses]) checkCode('DescribeShareGroupOffsets', errorCode, groupId)
    return responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  }
}
