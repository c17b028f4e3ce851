import { booleanKey, configKeys, stringKey } from '../../config-key.ts'

/** Kafka's authorizer for ACLs in the metadata. */
export const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** Its predecessors, which kept the same ACLs in ZooKeeper. */
export const formerAuthorizers: readonly string[] = [
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer'
]

/** What clients may do, and who is told of it. */
export const authorizerKeys = configKeys({
  'authorizer.class.name': stringKey({
    defaultValue: '',
    allowed: ['', standardAuthorizer, ...formerAuthorizers],
    doc: 'Which authorizer decides what clients may do. Empty = everything is allowed. The names of Kafka mean the authorizer of Gregor, which decides by ACLs in the same way.'
  }),
  'super.users': stringKey({
    defaultValue: '',
    form: {
      pattern: /^$|^\s*\w+:[^;]+(;\s*\w+:[^;]+)*;?\s*$/,
      words: 'principals separated by semicolons, as in User:admin;User:CN=tools'
    },
    doc: 'Principals that may do everything, whatever the ACLs say, separated by semicolons. Where nodes speak TLS with each other, they are also the names of nodes.'
  }),
  'allow.everyone.if.no.acl.found': booleanKey({
    defaultValue: false,
    doc: 'Whether a resource that no ACL is about is open to everybody. Otherwise only super users have access to it.'
  }),
  'gregor.audit.topic': stringKey({
    defaultValue: '',
    own: true,
    form: { pattern: /^[\w.-]{0,249}$/, words: 'the name of a topic' },
    doc: 'A topic that gets the lines of the audit log, too. It is created if it does not exist. Empty = none.'
  })
})
