const block = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g

/** A part of a text in PEM. */
export interface PemBlock {
  /** CERTIFICATE, PRIVATE KEY … */
  readonly label: string
  readonly text: string
}

/**
 * The parts of a text in PEM, without what stands between them. In a config value such a text is on one line, which OpenSSL does not
 * read: the lines are made anew.
 */
export function pemBlocks(text: string): PemBlock[] {
  return Array.from(text.matchAll(block), ([whole, label = '', content = '']) => {
    // Keys in OpenSSL's own encryption have headers, which need their lines.
    const lines = content.includes(':') ? undefined : content.replaceAll(/\s/g, '').match(/.{1,64}/g)
    return {
      label,
      text:
        lines === undefined
          ? whole
          : [`-----BEGIN ${label}-----`, ...(lines ?? []), `-----END ${label}-----`].join('\n')
    }
  })
}

/** Certificates in DER as PEM. */
export const pemOf = (label: string, der: Buffer): string =>
  pemBlocks(`-----BEGIN ${label}-----${der.toString('base64')}-----END ${label}-----`)[0]!.text
