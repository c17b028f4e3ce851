import type { Random } from '@gregor/base'
import type { JoinInput } from './inputs.ts'

/** The maximum length of a member id's prefix, which is the client id or instance id. */
const MEMBER_ID_PREFIX_MAX = 1000
/** From this version on, a new member must obtain an id before it can join (KIP-394). */
const MEMBER_ID_REQUIRED_VERSION = 4

/** Creates a member id. It starts with the instance id or client id, so that operators can recognize the member. */
export const memberIdFor = ({ request, clientId, newMemberUuid }: JoinInput): string =>
  `${(request.groupInstanceId ?? clientId).slice(0, MEMBER_ID_PREFIX_MAX)}-${newMemberUuid}`

/** Whether the member must first be assigned an id, and then join again with that id. */
export const needsMemberId = ({ request, version }: JoinInput): boolean =>
  request.memberId === '' && request.groupInstanceId === null && version >= MEMBER_ID_REQUIRED_VERSION

/** Returns a random uuid (version 4, RFC 9562) to use as the suffix of a member id, as in Kafka. */
export function newMemberUuid(random: Random): string {
  const bytes = Buffer.from(random.bytes(16))
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  const hex = bytes.toString('hex')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
