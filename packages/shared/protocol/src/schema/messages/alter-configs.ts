import { api, array, bool, int16, int32, int8, string, struct } from '../schema.ts'

/** Replaces all of a resource's configs. This API is superseded by IncrementalAlterConfigs, but old clients use it. */
export const alterConfigs = api({
  key: 33,
  name: 'AlterConfigs',
  versions: '0-2',
  flexible: '2+',
  request: [
    array(
      'resources',
      '0+',
      struct('AlterConfigsResource', [
        int8('resourceType', '0+'),
        string('resourceName', '0+'),
        array(
          'configs',
          '0+',
          struct('AlterableConfig', [string('name', '0+'), string('value', '0+', { nullable: '0+' })])
        )
      ])
    ),
    bool('validateOnly', '0+')
  ],
  response: [
    int32('throttleTimeMs', '0+'),
    array(
      'responses',
      '0+',
      struct('AlterConfigsResourceResponse', [
        int16('errorCode', '0+'),
        string('errorMessage', '0+', { nullable: '0+' }),
        int8('resourceType', '0+'),
        string('resourceName', '0+')
      ])
    )
  ]
})
