// Tests how the console shows a tiered topic when the broker cannot access the bucket.
import { afterAll, beforeAll, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { type ForbiddenBucket, startForbiddenBucket } from '../support/servers/forbidden-bucket.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { follow, sees } from './support/find.ts'

const browser = useBrowser()
let bucket: ForbiddenBucket
let cluster: TestCluster

beforeAll(async () => {
  bucket = await startForbiddenBucket()
  cluster = await startTestCluster({ brokers: 1, settings: bucket.settings })
  const kafka = kafkaClient(cluster.bootstrap)
  const configEntries = [
    { name: 'remote.storage.enable', value: 'true' },
    { name: 'segment.bytes', value: '1048576' }
  ]
  await withAdmin(kafka, (admin) =>
    admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 1, configEntries }] })
  )
  const producer = kafka.producer()
  await producer.connect()
  for (const fill of 'abc') await producer.send({ topic: 'orders', messages: [{ value: fill.repeat(600_000) }] })
  await producer.disconnect()
}, 120_000)
afterAll(async () => {
  await cluster?.dispose()
  bucket?.close()
}, 60_000)

test('the overview links to the topic page, which explains why uploads are delayed', async () => {
  const page = await browser.open(consoleUrl(cluster, '/topics/orders/partitions'))
  await sees(page, /^To upload\s*1\.1 MiB$/)
  await sees(page, /are stalled in orders-0 .*AccessDenied.*Grant s3:PutObject/)
  await checkPage(page, 'topic-tiered')
  await goTo(page, '/')
  await sees(page, 'Uploads and retention are stalled in 1 tiered partition')
  await checkPage(page, 'overview-bucket-fails')
  await follow(page, 'Why')
  await sees(page, /2 closed segments .* are waiting for upload/)
  await checkPage(page, 'why-tiered')
}, 120_000)
