import { devNull } from "node:os";

export const S3_CREDENTIALS = { accessKey: "test-access-key", secretKey: "test-secret-key" } as const;

/**
 * The variables that lead the AWS SDK to a server of a test. Those that the machine has set become `undefined`, so that
 * the SDK finds neither a real account nor a metadata service. Spread them over `process.env` for a child process.
 */
export function s3Variables(endpoint: string): Record<string, string | undefined> {
  const inherited = Object.keys(process.env).filter((name) => /^(AWS|ASPEN_S3)_/.test(name));
  return {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: S3_CREDENTIALS.accessKey,
    AWS_SECRET_ACCESS_KEY: S3_CREDENTIALS.secretKey,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
  };
}
