import { array, data, int16, int32, int64, int8, struct } from '../schema.ts'
import { logEpochs, notes, ticket } from '../share-state-fields.ts'

/** The complete state of a share partition, as stored in __share_group_state (KIP-932). */
export const shareSnapshotValue = data({
  name: 'ShareSnapshotValue',
  versions: '0',
  flexible: '0+',
  fields: [
    int32('snapshotEpoch', '0+'),
    int32('stateEpoch', '0+'),
    int32('leaderEpoch', '0+'),
    int64('startOffset', '0+'),
    int32('deliveryCompleteCount', '0+', { tag: 0, default: -1 }),
    int64('createTimestamp', '0+'),
    int64('writeTimestamp', '0+'),
    array(
      'stateBatches',
      '0+',
      struct('StateBatch', [
        int64('firstOffset', '0+'),
        int64('lastOffset', '0+'),
        int8('deliveryState', '0+'),
        int16('deliveryCount', '0+')
      ])
    ),
    logEpochs,
    notes,
    ticket
  ]
})
