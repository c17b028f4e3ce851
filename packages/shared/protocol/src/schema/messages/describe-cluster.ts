import { api, array, bool, bytes, FIRST_OWN_TAG, int16, int32, int8, string, struct } from '../schema.ts'

/**
 * Returns the cluster id and the brokers or controllers. Version 2 can also list fenced brokers. Gregor's tagged fields
 * carry a link's call to its source, which Kafka skips.
 */
export const describeCluster = api({
  key: 60,
  name: 'DescribeCluster',
  versions: '0-2',
  flexible: '0+',
  request: [
    bool('includeClusterAuthorizedOperations', '0+'),
    int8('endpointType', '1+', { default: 1 }),
    bool('includeFencedBrokers', '2+'),
    string('callName', '0+', { nullable: '0+', tag: FIRST_OWN_TAG, default: null }),
    bytes('callInput', '0+', { nullable: '0+', tag: FIRST_OWN_TAG + 1, default: null })
  ],
  response: [
    int32('throttleTimeMs', '0+'),
    int16('errorCode', '0+'),
    string('errorMessage', '0+', { nullable: '0+', default: null }),
    int8('endpointType', '1+', { default: 1 }),
    string('clusterId', '0+'),
    int32('controllerId', '0+', { default: -1 }),
    array(
      'brokers',
      '0+',
      struct('DescribeClusterBroker', [
        int32('brokerId', '0+'),
        string('host', '0+'),
        int32('port', '0+'),
        string('rack', '0+', { nullable: '0+', default: null }),
        bool('isFenced', '2+')
      ])
    ),
    int32('clusterAuthorizedOperations', '0+', { default: -2147483648 }),
    int16('callStatus', '0+', { tag: FIRST_OWN_TAG, default: 404 }),
    bytes('callReply', '0+', { nullable: '0+', tag: FIRST_OWN_TAG + 1, default: null })
  ]
})
