/**
 * Branded types for ids and positions. A brand has no runtime cost and turns swapped numeric arguments into a compile
 * error. Each type has a constructor of the same name, which is only a cast. Bounds are checked where a value is read
 * (the codec, the config file).
 */
declare const brand: unique symbol
type Branded<Base, Name extends string> = Base & { readonly [brand]: Name }

/** A record's position in a partition. It must be below 2^53, which is enough for 28 years at 10 M records/s. */
export type Offset = Branded<number, 'Offset'>
/** The leader epoch increases whenever the leader of a partition changes. A value of -1 means unknown. */
export type LeaderEpoch = Branded<number, 'LeaderEpoch'>
/** Version of a partition's leader/ISR state at the controller. */
export type PartitionEpoch = Branded<number, 'PartitionEpoch'>
/** The metadata log position at which a broker registered, or -1. It identifies one incarnation of the broker. */
export type BrokerEpoch = Branded<number, 'BrokerEpoch'>
/** The `node.id` of a broker or controller. -1 means none. */
export type BrokerId = Branded<number, 'BrokerId'>
export type PartitionIndex = Branded<number, 'PartitionIndex'>
/** The id of an idempotent or transactional producer. -1 means none. */
export type ProducerId = Branded<number, 'ProducerId'>
/** The epoch of a producer id. -1 means none. */
export type ProducerEpoch = Branded<number, 'ProducerEpoch'>
/** A 16-byte uuid, written as 22 characters of URL-safe base64 as in Kafka. */
export type TopicId = Branded<string, 'TopicId'>
/** Wall-clock milliseconds since 1970. -1 means none. */
export type TimestampMs = Branded<number, 'TimestampMs'>

export const Offset = (value: number): Offset => value as Offset
export const LeaderEpoch = (value: number): LeaderEpoch => value as LeaderEpoch
export const PartitionEpoch = (value: number): PartitionEpoch => value as PartitionEpoch
export const BrokerEpoch = (value: number): BrokerEpoch => value as BrokerEpoch
export const BrokerId = (value: number): BrokerId => value as BrokerId
export const PartitionIndex = (value: number): PartitionIndex => value as PartitionIndex
export const ProducerId = (value: number): ProducerId => value as ProducerId
export const ProducerEpoch = (value: number): ProducerEpoch => value as ProducerEpoch
export const TopicId = (value: string): TopicId => value as TopicId
export const TimestampMs = (value: number): TimestampMs => value as TimestampMs

/** The broker id that means "no broker" (Kafka's -1). */
export const NO_BROKER: BrokerId = BrokerId(-1)
/** The epoch that means "unknown" (Kafka's -1). */
export const NO_EPOCH: LeaderEpoch = LeaderEpoch(-1)
/** The all-zero uuid, which Kafka uses for "no topic id". */
export const ZERO_TOPIC_ID: TopicId = TopicId('AAAAAAAAAAAAAAAAAAAAAA')
