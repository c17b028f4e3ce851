import { api, array, bool, int16, int32, int8, string, struct } from '../schema.ts'

/** Changes configs with set, delete, append and subtract operations (KIP-339). */
export const incrementalAlterConfigs = api({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: '0-1',
  flexible: '1+',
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
          struct('AlterableConfig', [
            string('name', '0+'),
            int8('configOperation', '0+'),
            string('value', '0+', { nullable: '0+' })
          ])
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
