import { bodyOf, type Bucket, BucketError, listAll } from '@gregor/s3'
import { describe, expect, test } from '@jest/globals'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { ClusterPrefix } from '../src/cluster-prefix.ts'
import { probeConditionalWrites } from '../src/conditional-writes.ts'
import { MemoryBucket } from '../src/memory-bucket.ts'

const body = bodyOf(Buffer.from('x'))

function world() {
  const bucket = new MemoryBucket()
  const clock = new ManualTime()
  const nodeOf = (id: string | undefined, prefix = 'team'): ClusterPrefix =>
    new ClusterPrefix({ bucket, prefix, clock, clusterId: () => id })
  return { bucket, clock, nodeOf }
}

describe('ClusterPrefix', () => {
  test.each([
    ['', ''],
    ['team', 'team/'],
    ['/a/b//', 'a/b/']
  ])(
    'with the prefix "%s", the marker is stored directly under the prefix and the objects are stored in the cluster\'s directory',
    async (prefix, directory) => {
      const { bucket, nodeOf } = world()
      bucket.pageSize = 1
      const own = nodeOf('A', prefix).bucket
      await Promise.all([own.put('t/1', body), own.put('t/2', body)])
      expect([...bucket.objects.keys()]).toEqual(
        ['gregor-cluster.json', 'A/t/1', 'A/t/2'].map((key) => directory + key)
      )
      expect((await listAll(own, 't/')).map(({ key }) => key)).toEqual(['t/1', 't/2'])
    }
  )

  test('if two clusters claim a prefix concurrently, exactly one gets it, and all of its nodes can use it', async () => {
    const { nodeOf } = world()
    const claims = await Promise.allSettled(['A', 'B', 'A'].map((id) => nodeOf(id).claim()))
    expect(claims).toMatchObject([
      { value: 'A' },
      {
        reason: {
          reason: 'forbidden',
          message: expect.stringContaining('the bucket prefix team/ belongs to cluster A')
        }
      },
      { value: 'A' }
    ])
  })

  test('recognizes its own marker when a write is retried after a lost response', async () => {
    const { bucket, nodeOf } = world()
    bucket.intercept = ({ kind }, perform) => Promise.resolve(kind === 'put' && perform()).then(perform)
    expect(await nodeOf('A').claim()).toBe('A')
  })

  test('writes nothing before the cluster has an id, or while the marker cannot be read', async () => {
    const { bucket, nodeOf } = world()
    await expect(nodeOf(undefined).bucket.put('k', body)).rejects.toThrow('no id yet')
    const node = nodeOf('A')
    const { intercept } = bucket
    bucket.intercept = (call, perform) =>
      call.kind === 'get' ? Promise.reject(new BucketError('unavailable', 'away')) : intercept(call, perform)
    await expect(node.bucket.put('k', body)).rejects.toThrow('away')
    expect(bucket.objects.size).toBe(0)
    bucket.intercept = intercept
    bucket.objects.set('team/gregor-cluster.json', Buffer.from('null'))
    await expect(node.bucket.put('k', body)).rejects.toThrow('does not contain a cluster id')
    bucket.objects.clear()
    expect(await node.claim()).toBe('A')
  })

  test('lets another cluster take over the objects, and rejects the previous owner within a minute', async () => {
    const { bucket, clock, nodeOf } = world()
    const [lost, heir] = [nodeOf('A'), nodeOf('B')]
    await lost.bucket.put('k', body)
    await expect(heir.bucket.get('k')).rejects.toThrow('gregor restore')
    await heir.takeOver()
    expect(String(await nodeOf('B').bucket.get('k'))).toBe('x')
    clock.nowMs += 60_000
    await expect(lost.bucket.delete('k')).rejects.toThrow('belongs to cluster B')

    bucket.objects.delete('team/gregor-cluster.json')
    expect(await heir.claim()).toBe('A')
    expect((await lost.look())?.marker).toEqual({ owner: 'B', root: 'A' })
  })
})

describe.each(['supported', 'refused', 'ignored'])('a store in which conditional writes are %s', (behavior) => {
  function store() {
    const made = world()
    const put: Bucket['put'] = made.bucket.put.bind(made.bucket)
    made.bucket.put = (key, content, options) =>
      options?.ifAbsent === true && behavior === 'refused'
        ? Promise.reject(new BucketError('condition-refused', 'not implemented'))
        : put(key, content, { ifAbsent: options?.ifAbsent === true && behavior === 'supported' })
    return made
  }

  test('is recognized by the probe, which leaves no object behind', async () => {
    const { bucket } = store()
    expect(await probeConditionalWrites(bucket, 'probe')).toBe(behavior)
    expect(bucket.objects.size).toBe(0)
  })

  test('gives a prefix to only one of two clusters that claim it concurrently', async () => {
    const { nodeOf } = store()
    const claims = await Promise.allSettled(['A', 'B'].map((id) => nodeOf(id).claim()))
    expect(claims.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
  })
})
