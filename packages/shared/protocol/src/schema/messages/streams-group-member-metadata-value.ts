import { array, data, int32, nested, string, struct, uint16 } from '../schema.ts'

const endpoint = struct('Endpoint', [string('host', '0+'), uint16('port', '0+')])

const keyValue = struct('KeyValue', [string('key', '0+'), string('value', '0+')])

/** A member of a streams group. */
export const streamsGroupMemberMetadataValue = data({
  name: 'StreamsGroupMemberMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [
    string('instanceId', '0+', { nullable: '0+' }),
    string('rackId', '0+', { nullable: '0+' }),
    string('clientId', '0+'),
    string('clientHost', '0+'),
    int32('rebalanceTimeoutMs', '0+', { default: -1 }),
    int32('topologyEpoch', '0+'),
    string('processId', '0+'),
    nested('userEndpoint', '0+', endpoint, { nullable: '0+', default: null }),
    array('clientTags', '0+', keyValue)
  ]
})
