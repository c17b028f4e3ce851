import { booleanKey, configKeys, stringKey } from '../../config-key.ts'

/** Kafka's authorizer for ACLs stored in the metadata log. */
export const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** Kafka's ZooKeeper-based authorizers, which used the same ACLs. */
export const formerAuthorizers: readonly string[] = [
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer'
]

export const authorizerKeys = configKeys({
  'authorizer.class.name': stringKey({
    defaultValue: '',
    allowed: ['', standardAuthorizer, ...formerAuthorizers],
    doc: 'The authorizer that decides what clients may do. If this config is empty, everything is allowed. If it is set to the class name of a Kafka authorizer, Gregor uses its own authorizer, which evaluates ACLs the same way that Kafka does.'
  }),
  'super.users': stringKey({
    defaultValue: '',
    form: {
      pattern: /^$|^\s*\w+:[^;]+(;\s*\w+:[^;]+)*;?\s*$/,
      words: 'principals separated by semicolons, as in User:admin;User:CN=tools'
    },
    doc: 'A semicolon-separated list of principals that are allowed all operations, regardless of ACLs. If nodes connect to each other over TLS, each node must authenticate as one of these principals.'
  }),
  'allow.everyone.if.no.acl.found': booleanKey({
    defaultValue: false,
    doc: 'Whether everyone may access a resource that has no ACLs. If false, only super users may access such a resource.'
  }),
  'gregor.audit.topic': stringKey({
    defaultValue: '',
    own: true,
    form: { pattern: /^[\w.-]{0,249}$/, words: 'the name of a topic' },
    doc: 'A topic that receives a copy of the audit log entries. The topic is created if it does not exist. Empty = none.'
  })
})
