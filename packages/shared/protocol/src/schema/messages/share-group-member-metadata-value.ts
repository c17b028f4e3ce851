import { array, data, string } from '../schema.ts'

/** Value of a member of a share group: who it is, and what it subscribes to. */
export const shareGroupMemberMetadataValue = data({
  name: 'ShareGroupMemberMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [
    string('rackId', '0+', { nullable: '0+' }),
    string('clientId', '0+'),
    string('clientHost', '0+'),
    array('subscribedTopicNames', '0+', 'string')
  ]
})
