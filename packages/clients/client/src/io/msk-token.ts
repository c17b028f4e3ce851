import type { Address } from '../address.ts'
import { InvalidInputError } from '../errors.ts'

const LIFETIME_SECONDS = 900

/** Returns a token for Amazon MSK's IAM access control. The token is a presigned URL, so no request is needed. */
export async function mskToken({ host }: Address, environment = process.env): Promise<string> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN } = environment
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new InvalidInputError("MSK's IAM login needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment")
  const region = /\.([a-z\d-]+)\.amazonaws\.com(?:\.cn)?$/.exec(host)?.[1] ?? environment['AWS_REGION']
  if (region === undefined)
    throw new InvalidInputError(`the host name ${host} contains no AWS region: set AWS_REGION in the environment`)
  const { AwsV4Signer } = await import('aws4fetch')
  const { url } = await new AwsV4Signer({
    url: `https://kafka.${region}.amazonaws.com/?Action=kafka-cluster%3AConnect&X-Amz-Expires=${LIFETIME_SECONDS}`,
    service: 'kafka-cluster',
    region,
    accessKeyId,
    secretAccessKey,
    ...(AWS_SESSION_TOKEN && { sessionToken: AWS_SESSION_TOKEN }),
    signQuery: true
  }).sign()
  url.searchParams.set('User-Agent', 'gregor')
  return Buffer.from(url.href).toString('base64url')
}
