import { booleanKey, configKeys, listKey, optional, passwordKey, stringKey } from '../../config-key.ts'

/** TLS configs for SSL and SASL_SSL listeners. Clients use the same names for their key stores and trust stores. */
export const tlsKeys = configKeys({
  'ssl.client.auth': stringKey({
    defaultValue: 'none',
    allowed: ['required', 'requested', 'none'],
    scope: 'listener',
    doc: 'Whether clients must present a certificate. With "requested", the certificate is optional. For a SASL_SSL listener, only listener.name.NAME.ssl.client.auth applies. Nodes always present certificates to each other.'
  }),
  'ssl.principal.mapping.rules': stringKey({
    defaultValue: 'DEFAULT',
    scope: 'listener',
    doc: "Rules that map a certificate's distinguished name to a user name: RULE:pattern/replacement/, optionally followed by L or U for lower or upper case. The first rule that matches the entire name applies. DEFAULT leaves the name unchanged."
  }),
  'ssl.keystore.location': optional(
    stringKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: "The file with the listener's private key and certificates, in PEM, PKCS12 or JKS format. It is reloaded when it changes."
    })
  ),
  'ssl.keystore.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of a PKCS12 or JKS key store.'
    })
  ),
  'ssl.key.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of the private key, if it differs from the password of the key store.'
    })
  ),
  'ssl.keystore.key': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The private key in PEM format, as an alternative to ssl.keystore.location.'
    })
  ),
  'ssl.keystore.certificate.chain': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The certificate chain for ssl.keystore.key, in PEM format.'
    })
  ),
  'ssl.truststore.location': optional(
    stringKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The file with the trusted certificates for verifying clients, in PEM, PKCS12 or JKS format. It is reloaded when it changes.'
    })
  ),
  'ssl.truststore.password': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The password of a PKCS12 or JKS trust store.'
    })
  ),
  'ssl.truststore.certificates': optional(
    passwordKey({
      defaultValue: '',
      scope: 'listener',
      dynamicForListener: true,
      doc: 'The trusted certificates for verifying clients, in PEM format, as an alternative to ssl.truststore.location.'
    })
  ),
  'ssl.endpoint.identification.algorithm': stringKey({
    defaultValue: 'https',
    scope: 'listener',
    doc: "Whether a node verifies the host name in a peer's certificate when it connects to that peer. Empty = no verification."
  }),
  'gregor.nodes.allow.plaintext': booleanKey({
    defaultValue: false,
    own: true,
    doc: 'If true, a node whose inter-node port uses SSL also allows plaintext connections to and from other nodes. This leaves the port unprotected. Enable it only while you migrate a running cluster from PLAINTEXT to SSL.'
  }),
  'ssl.enabled.protocols': listKey({
    defaultValue: ['TLSv1.2', 'TLSv1.3'],
    allowed: ['TLSv1.3', 'TLSv1.2', 'TLSv1.1', 'TLSv1'],
    scope: 'listener',
    doc: 'The enabled TLS versions. Like current JDKs, Gregor never uses TLSv1.1 or TLSv1.'
  }),
  'ssl.cipher.suites': listKey({
    defaultValue: [],
    scope: 'listener',
    doc: 'The allowed cipher suites, by their Java names. Empty = the Node.js defaults.'
  })
})
