import { type Logger, NO_BROKER, type Scheduler, type Timer } from '@gregor/base'
import { isAwaitedFromKafka, type MetadataImage } from '@gregor/metadata'

/** This delay gives the brokers on other hosts time to start. */
const WARN_DELAY_MS = 10_000

/** Warns about brokers that have not migrated from Apache Kafka yet. Returns undefined if there are none. */
export function warnOfAwaitedBrokers(
  image: MetadataImage,
  { scheduler, logger }: { readonly scheduler: Scheduler; readonly logger: Logger }
): Timer | undefined {
  const awaited = () => [...image.brokers.keys()].filter((broker) => isAwaitedFromKafka(image, broker))
  if (awaited().length === 0) return undefined
  return scheduler.after(WARN_DELAY_MS, () => {
    for (const broker of awaited()) {
      const waiting = [...image.partitionsOf(broker)].filter(
        ({ leader, elr }) => leader === NO_BROKER && elr.includes(broker)
      )
      logger.warn(
        { broker, partitions: waiting.length },
        `broker ${broker} of the Kafka cluster is missing. It has the newest records of ${waiting.length} ${waiting.length === 1 ? 'partition' : 'partitions'}, which no other broker will lead. ` +
          'Run `gregor migrate` on its host, and start Gregor there'
      )
    }
  })
}
