// Tests for nodes whose config does not include the bucket settings.
import { ConfigResourceType } from '@gregor/config'
import { expect, test } from '@jest/globals'
import { bucketSettings } from '../../src/world/sim-bucket.ts'
import type { Stage } from '../support/stage.ts'
import { startTiered, tiered } from './tiered-stage.ts'

/** Restarts a node that is not the active controller. Returns that node. */
function restartWithoutBucket({ cluster }: Stage) {
  const node = cluster.nodes.find(({ running }) => running?.controller.isActive === false)!
  node.kill()
  node.editConfig = (lines) => lines.filter((line) => !Object.hasOwn(bucketSettings, line.split('=')[0]!))
  node.boot()
  return node
}

test('a broker that has no bucket fails to start if the cluster has a tiered topic', async () => {
  const stage = await startTiered({}, 3)
  await stage.createTopic('t', tiered, 3)
  const node = restartWithoutBucket(stage)
  await expect(stage.until(() => node.running?.readiness.ready === true)).rejects.toThrow(
    'topic t keeps records in a bucket, but this node has no bucket configured. Add remote.log.storage.system.enable=true'
  )
})

test('tiered storage cannot be enabled for a topic while any running broker lacks a bucket', async () => {
  const stage = await startTiered({}, 3)
  await stage.createTopic('plain', {}, 3)
  const node = restartWithoutBucket(stage)
  await stage.until(() => stage.cluster.isSettled())
  await expect(stage.createTopic('t', tiered, 3)).rejects.toThrow(`Node ${node.id} has no bucket`)
  await expect(stage.configure('plain', tiered, ConfigResourceType.topic)).rejects.toThrow('has no bucket')
})
