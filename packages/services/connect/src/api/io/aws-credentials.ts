import type { CredentialSource } from '@gregor/s3/client'

/** Returns the credentials that `connect.s3.credentials` names, but only for an S3 sink that has none of its own. */
export function awsCredentialsFor(
  config: Readonly<Record<string, string>>,
  source: string
): CredentialSource | undefined {
  if (source === 'none' || !('s3.bucket.name' in config) || config['aws.access.key.id']?.trim()) return undefined
  const isNeeded = (name: string): boolean =>
    name.startsWith('AWS_') && (source === 'keys' || !/^AWS_(?:SECRET_ACCESS_KEY|SESSION_TOKEN)$/.test(name))
  const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => isNeeded(name)))
  return { source: source as CredentialSource['source'], environment }
}
