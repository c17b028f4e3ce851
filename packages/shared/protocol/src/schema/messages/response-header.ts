import { data, int32 } from '../schema.ts'

/** The response header. Version 1 is used for the flexible versions of every API except ApiVersions. */
export const responseHeader = data({
  name: 'ResponseHeader',
  versions: '0-1',
  flexible: '1+',
  fields: [int32('correlationId', '0+')]
})
