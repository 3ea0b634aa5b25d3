// Loaded by path: by the worker and the client with require(), and into the workflow bundle; so it is plain CommonJS.
// Messages and stack traces of failures become payloads, which the codec encrypts.
const { DefaultFailureConverter } = require('@temporalio/common');

const plain = new DefaultFailureConverter();

class FailureConverter extends DefaultFailureConverter {
  // The Temporal UI does not decode the refusal of an Update, and Temporal does not store it.
  errorToFailure(error, ...rest) {
    if (error?.isUpdateRefusal !== true) return super.errorToFailure(error, ...rest);
    return { ...plain.errorToFailure(error, ...rest), stackTrace: '', cause: undefined };
  }
}

exports.failureConverter = new FailureConverter({ encodeCommonAttributes: true });
