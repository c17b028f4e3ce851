import { array, data, string } from '../schema.ts'

/** A share group member's identity and subscription. */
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
