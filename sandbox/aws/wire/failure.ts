import { escapeXml } from './xml.ts';

/** An error that AWS would answer with. `status` is the HTTP status, 400 unless told. */
export class AwsFailure extends Error {
  readonly code: string;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Further members of a JSON error. */
  fields: Readonly<Record<string, string>> = {};

  constructor(code: string, message: string, status = 400, headers: Readonly<Record<string, string>> = {}) {
    super(message);
    this.name = 'AwsFailure';
    this.code = code;
    this.status = status;
    this.headers = headers;
  }

  withFields(fields: Readonly<Record<string, string>>): this {
    this.fields = fields;
    return this;
  }
}

/** EC2's form: no namespace, a list of errors. */
export function ec2FailureXml(failure: AwsFailure, requestId: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<Response><Errors><Error><Code>${escapeXml(failure.code)}</Code><Message>${escapeXml(failure.message)}</Message></Error></Errors><RequestID>${requestId}</RequestID></Response>`;
}

/** The form of the older query services (Auto Scaling, STS). */
export function queryFailureXml(failure: AwsFailure, requestId: string, namespace: string): string {
  const type = failure.status >= 500 ? 'Receiver' : 'Sender';
  return `<?xml version="1.0" encoding="UTF-8"?>\n<ErrorResponse xmlns="${namespace}"><Error><Type>${type}</Type><Code>${escapeXml(failure.code)}</Code><Message>${escapeXml(failure.message)}</Message></Error><RequestId>${requestId}</RequestId></ErrorResponse>`;
}

/** The form of S3. */
export function s3FailureXml(failure: AwsFailure, requestId: string): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>${escapeXml(failure.code)}</Code><Message>${escapeXml(failure.message)}</Message><RequestId>${requestId}</RequestId></Error>`;
}
