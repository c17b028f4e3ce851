import { data, int16, int32, string } from '../schema.ts'

/** The request header. Flexible versions of an API use header version 2. All other versions use header version 1. */
export const requestHeader = data({
  name: 'RequestHeader',
  versions: '1-2',
  flexible: '2+',
  fields: [
    int16('requestApiKey', '0+'),
    int16('requestApiVersion', '0+'),
    int32('correlationId', '0+'),
    string('clientId', '1+', { nullable: '1+', flexible: 'none' })
  ]
})
