import { expect, test } from '@jest/globals'
import {
  type Acl,
  aclFinder,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  matchesAcl
} from '../../src/acls/index.ts'

const readTopic = {
  resourceType: AclResourceType.topic,
  principal: 'User:app',
  host: '*',
  operation: AclOperation.read,
  permission: AclPermission.allow
}
const names = ['*', ...Array.from({ length: 300 }, (_, index) => `orders-${index}`)]
const acls = [AclPatternType.literal, AclPatternType.prefixed].flatMap((patternType) =>
  names.map((resourceName): Acl => ({ ...readTopic, patternType, resourceName }))
)

test.each(Object.entries(AclPatternType))(
  'the index finds the same ACLs as a scan for pattern type %s',
  (_, patternType) => {
    const filters = [null, 'orders-1-new', ...names].map((resourceName) => ({
      ...readTopic,
      patternType,
      resourceName
    }))
    expect(filters.map(aclFinder(acls))).toEqual(filters.map((filter) => acls.filter((acl) => matchesAcl(filter, acl))))
  }
)
