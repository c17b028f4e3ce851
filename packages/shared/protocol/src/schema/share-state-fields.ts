// Fields that Gregor adds to the requests and records of the share coordinator. Kafka and older brokers skip them.
import { array, FIRST_OWN_TAG, int16, int32, int64, int8, nested, string, struct } from './schema.ts'

/** The last leader epochs of the log to which the offsets of a state refer. */
export const logEpochs = array(
  'logEpochs',
  '0+',
  struct('LogEpoch', [int32('epoch', '0+'), int64('startOffset', '0+')]),
  { tag: FIRST_OWN_TAG, ignorable: true }
)

/** What the next leader must know about the attempts of unfinished records. */
export const notes = array(
  'notes',
  '0+',
  struct('RecordNote', [
    int64('offset', '0+'),
    int64('revision', '0+'),
    int16('failedAttempt', '0+'),
    string('errorText', '0+'),
    string('cause', '0+'),
    int16('undeliveredAttempt', '0+')
  ]),
  { tag: FIRST_OWN_TAG + 1, ignorable: true }
)

/** The offset after the last record that the group has seen. */
export const seenEndOffset = int64('seenEndOffset', '0+', { tag: FIRST_OWN_TAG + 3, default: -1, ignorable: true })

/** Changes whenever the state does. Empty if the coordinator does not track it. */
export const revision = string('revision', '0+', { tag: FIRST_OWN_TAG + 4, ignorable: true })

/** The state of the records after the start offset, for the messages in which Kafka has only that offset. */
export const stateBatches = array(
  'stateBatches',
  '0+',
  struct('StateBatch', [
    int64('firstOffset', '0+'),
    int64('lastOffset', '0+'),
    int8('deliveryState', '0+'),
    int16('deliveryCount', '0+')
  ]),
  { tag: FIRST_OWN_TAG + 5, ignorable: true }
)

/** A `ShareDetail`. */
export const detail = int8('detail', '0+', { tag: FIRST_OWN_TAG + 6, ignorable: true })

/** Orders the calls of group coordinators. */
export const ticket = nested(
  'ticket',
  '0+',
  struct('Ticket', [
    int32('coordinatorPartition', '0+', { default: -1 }),
    int32('coordinatorEpoch', '0+', { default: -1 }),
    int64('sequence', '0+', { default: -1 })
  ]),
  { tag: FIRST_OWN_TAG + 2, ignorable: true }
)
