import { holdsSecrets, type MetadataImage } from '@gregor/metadata'
import { brokerConnection, type ClientConnection } from '../requests/request-context.ts'

/**
 * Whether the topic's records must be withheld, with or without an authorizer. Every service reads topics through Fetch
 * or ShareFetch, which check this. It also applies to the sessions that services open with all permissions, because
 * those read on behalf of clients.
 */
export const isWithheld = (image: MetadataImage, topic: string | undefined, connection: ClientConnection): boolean =>
  holdsSecrets(image, topic) && connection !== brokerConnection
