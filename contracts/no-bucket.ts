/** The artefact bucket of a cluster that is checked without an inventory. S3 reserves this prefix, so no such bucket exists. */
export const noBucket = 'amzn-s3-demo-none';
