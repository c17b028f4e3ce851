import type { CheckSchemas } from '@gregor/kafka-api'
import type { HttpNode } from '@gregor/http'
import { type BatchRules, CompressionCodec } from '@gregor/protocol'
import type { RecordChecker } from '@gregor/registry'
import type { PrepareBatch } from '@gregor/replication'

const decompressOnly: BatchRules = {
  needsKeys: false,
  timestamps: undefined,
  compression: { codec: CompressionCodec.NONE, level: undefined }
}

/** Connects the Produce API to the schema registry. The registry is not loaded until a topic requires schemas. */
export function schemaChecks(http: () => Promise<HttpNode>, prepareBatch: PrepareBatch): CheckSchemas {
  const unpack = (batch: Buffer): ReturnType<PrepareBatch> => prepareBatch(batch, decompressOnly)
  let checker: RecordChecker | undefined
  return async (batch, rules) => {
    if (checker === undefined) {
      const [node, { RecordChecker, registryOf }] = await Promise.all([http(), import('@gregor/registry')])
      checker ??= new RecordChecker({ registry: registryOf(node), scheduler: node.scheduler, unpack })
    }
    return checker.check(batch, rules)
  }
}
