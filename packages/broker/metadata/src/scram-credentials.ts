import { scramMechanismNames, type ScramMechanism } from '@gregor/protocol'
import type { MetadataImage } from './types.ts'

export const scramMechanismsOf = (image: MetadataImage, user: string): ScramMechanism[] =>
  scramMechanismNames.filter((mechanism) => image.scramCredentials.get(user, mechanism) !== undefined)

export const scramUsers = (image: MetadataImage): string[] => [
  ...new Set(image.scramCredentials.entries().map(([user]) => user))
]
