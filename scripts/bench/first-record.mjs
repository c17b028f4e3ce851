import { batchOfCount } from './batches.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { connectToLeader } from './topics.mjs'

const records = batchOfCount(100, 1)

/**
 * Writes a record to the topic's first partition through the brokers on `ports`. Returns true if it was acknowledged.
 */
export async function writeOne(ports, topic) {
  const client = await connectToLeader(ports, topic, 0)
  try {
    return (await sendProduce(client, encodeProduce(topic.topicId, [{ index: 0, records }]))) === 1
  } finally {
    client.close()
  }
}
