const block = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g

export interface PemBlock {
  /** The block type, such as CERTIFICATE or PRIVATE KEY. */
  readonly label: string
  readonly text: string
}

/** Splits PEM text into blocks. OpenSSL needs line breaks, so they are restored if a config value has none. */
export function pemBlocks(text: string): PemBlock[] {
  return Array.from(text.matchAll(block), ([whole, label = '', content = '']) => {
    // Keys in OpenSSL's legacy encrypted format have headers, whose line breaks must be preserved.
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

export const pemOf = (label: string, der: Buffer): string =>
  pemBlocks(`-----BEGIN ${label}-----${der.toString('base64')}-----END ${label}-----`)[0]!.text
