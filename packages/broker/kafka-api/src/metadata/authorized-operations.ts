import { AclOperation } from '@gregor/metadata'

const bits = (...operations: readonly number[]): number => operations.reduce((set, code) => set | (1 << code), 0)

const { read, write, create, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite } =
  AclOperation

/** All operations on a topic, as the bit field of KIP-430; without an authorizer everybody is authorized. */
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

/** All operations on the cluster. */
export const clusterOperations = bits(
  create,
  alter,
  describe,
  clusterAction,
  describeConfigs,
  alterConfigs,
  idempotentWrite
)

/** All operations on a group. */
export const groupOperations = bits(read, AclOperation.delete, describe, describeConfigs, alterConfigs)
