import { array, data, int32, int64, string, struct } from '../schema.ts'

const config = struct('LastAssignmentConfig', [string('key', '0+'), string('value', '0+')])

/** A streams group's epoch, and the metadata hash, topology epoch and assignment configs as of the last epoch bump. */
export const streamsGroupMetadataValue = data({
  name: 'StreamsGroupMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [
    int32('epoch', '0+'),
    int64('metadataHash', '0+'),
    int32('validatedTopologyEpoch', '0+', { default: -1, tag: 0 }),
    array('lastAssignmentConfigs', '0+', config, { nullable: '0+', default: null, tag: 1 })
  ]
})
