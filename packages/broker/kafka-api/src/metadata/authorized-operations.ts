import { AclOperation } from '@gregor/metadata'

const bits = (...operations: readonly number[]): number => operations.reduce((set, code) => set | (1 << code), 0)

const { read, write, create, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite } =
  AclOperation

/** All topic operations, as a KIP-430 bit field. Without an authorizer, every client may perform them all. */
export const topicOperations = bits(
  read,
  write,
  create,
  AclOperation.delete,
  alter,
  describe,
  describeConfigs,
  alterConfigs
)

export const clusterOperations = bits(
  create,
  alter,
  describe,
  clusterAction,
  describeConfigs,
  alterConfigs,
  idempotentWrite
)

export const groupOperations = bits(read, AclOperation.delete, describe, describeConfigs, alterConfigs)
