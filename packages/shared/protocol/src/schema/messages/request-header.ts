import { data, int16, int32, string } from '../schema.ts'

/** The request header. Version 2 is used for the flexible versions of an API, and version 1 for the others. */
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
