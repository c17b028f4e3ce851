import { api, array, int16, int32, string, struct, uuid } from '../schema.ts'

/** Deletes topics by name or, starting with version 6, by id. */
export const deleteTopics = api({
  key: 20,
  name: 'DeleteTopics',
  versions: '1-6',
  flexible: '4+',
  request: [
    array(
      'topics',
      '6+',
      struct('DeleteTopicState', [string('name', '6+', { nullable: '6+', default: null }), uuid('topicId', '6+')])
    ),
    array('topicNames', '0-5', 'string', { ignorable: true }),
    int32('timeoutMs', '0+')
  ],
  response: [
    int32('throttleTimeMs', '1+', { ignorable: true }),
    array(
      'responses',
      '0+',
      struct('DeletableTopicResult', [
        string('name', '0+', { nullable: '6+' }),
        uuid('topicId', '6+', { ignorable: true }),
        int16('errorCode', '0+'),
        string('errorMessage', '5+', { nullable: '5+', default: null, ignorable: true })
      ])
    )
  ]
})
