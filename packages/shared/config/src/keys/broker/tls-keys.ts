import { booleanKey, configKeys, listKey, optional, passwordKey, stringKey } from '../../config-key.ts'

/** What listeners with the protocols SSL and SASL_SSL use. Clients have the same keys for their stores. */
export const tlsKeys = configKeys({
  'ssl.client.auth': stringKey({
    defaultValue: 'none',
    allowed: ['required', 'requested', 'none'],
    scope: 'listener',
    doc: 'Whether clients show a certificate. requested = only those that have one. Of a SASL_SSL listener, only listener.name.NAME.ssl.client.auth counts. Nodes always show one to each other.'
  }),
  'ssl.principal.mapping.rules': stringKey({
    defaultValue: 'DEFAULT',
    scope: 'listener',
    doc: 'How the name in a certificate becomes the name of the user: RULE:pattern/replacement/ with L or U behind it for lower or upper case. The first rule that matches the whole name counts. DEFAULT = the name as it is.'
  }),
  'ssl.keystore.location': optional(
    stringKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The file with the private key of the listener and its certificates, in PEM, PKCS12 or JKS. It is read again when it changes.'
    })
  ),
  'ssl.keystore.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of a key store in PKCS12 or JKS.'
    })
  ),
  'ssl.key.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of the private key, when it has one of its own.'
    })
  ),
  'ssl.keystore.key': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The private key itself, in PEM, in place of ssl.keystore.location.'
    })
  ),
  'ssl.keystore.certificate.chain': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The certificates of ssl.keystore.key, in PEM.'
    })
  ),
  'ssl.truststore.location': optional(
    stringKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The file with the certificates that vouch for clients, in PEM, PKCS12 or JKS. It is read again when it changes.'
    })
  ),
  'ssl.truststore.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of a trust store in PKCS12 or JKS.'
    })
  ),
  'ssl.truststore.certificates': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The certificates that vouch for clients, in PEM, in place of ssl.truststore.location.'
    })
  ),
  'ssl.endpoint.identification.algorithm': stringKey({
    defaultValue: 'https',
    scope: 'listener',
    doc: 'Whether a node accepts another one only when its certificate is for the host at which it was reached. Empty = no.'
  }),
  'gregor.nodes.allow.plaintext': booleanKey({
    defaultValue: false,
    own: true,
    doc: 'Whether a node whose port for other nodes is SSL also speaks in the clear with them. Only for the time in which a running cluster changes from PLAINTEXT to SSL: until then nothing protects that port.'
  }),
  'ssl.enabled.protocols': listKey({
    defaultValue: ['TLSv1.2', 'TLSv1.3'],
    allowed: ['TLSv1.3', 'TLSv1.2', 'TLSv1.1', 'TLSv1'],
    scope: 'listener',
    doc: 'The versions of TLS. TLSv1.1 and TLSv1 are never spoken, as with a present JDK.'
  }),
  'ssl.cipher.suites': listKey({
    defaultValue: [],
    scope: 'listener',
    doc: 'The allowed cipher suites, by the names that Java uses. Empty = those of Node.'
  })
})
