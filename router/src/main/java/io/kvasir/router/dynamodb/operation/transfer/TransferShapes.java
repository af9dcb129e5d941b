package io.kvasir.router.dynamodb.operation.transfer;

import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.listOf;
import static io.kvasir.router.dynamodb.shape.Shape.oneOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;

/// The request shapes of exports, imports and bulk puts.
final class TransferShapes {
    static final int PAGE_MAX = 25;

    private static final Shape ARN = text().lengths(37, 1024);
    private static final Shape TIME = new Shape.Fraction();
    private static final Shape TOKEN = text().matching("[^\\$]+");
    private static final Shape BUCKET = text().lengths(0, 255).matching("[\\w.-]+");
    private static final Shape OWNER = text().matching("[0-9]{12}");
    private static final Shape PREFIX = text().lengths(0, 1024);

    private static final Shape INCREMENT =
            structure("IncrementalExportSpecification")
                    .with("ExportFromTime", TIME)
                    .with("ExportToTime", TIME)
                    .with("ExportViewType", oneOf("NEW_IMAGE", "NEW_AND_OLD_IMAGES"));
    private static final Shape FILTER =
            structure("FilterSpecification")
                    .with("KeyConditionExpression", text())
                    .with("FilterExpression", text())
                    .with("ProjectionExpression", text())
                    .with("ExpressionAttributeNames", Shapes.NAMES)
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES);
    private static final Shape SOURCE =
            structure("S3BucketSource")
                    .with("S3BucketOwner", OWNER)
                    .require("S3Bucket", BUCKET)
                    .with("S3KeyPrefix", PREFIX);
    private static final Shape CSV =
            structure("CsvOptions")
                    .with("Delimiter", text().lengths(1, 1).matching("[,;:|\\t ]"))
                    .with("HeaderList", listOf(text().lengths(1, 65536), 1, 255));
    private static final Shape NEW_TABLE =
            structure("TableCreationParameters")
                    .require("TableName", Shapes.NEW_TABLE)
                    .require("AttributeDefinitions", Shapes.ATTRIBUTE_DEFINITIONS)
                    .require("KeySchema", Shapes.KEY_SCHEMA)
                    .with("BillingMode", Shapes.BILLING_MODE)
                    .with("ProvisionedThroughput", Shapes.PROVISIONED_THROUGHPUT)
                    .with("OnDemandThroughput", Shapes.ON_DEMAND_THROUGHPUT)
                    .with("SSESpecification", Shapes.SSE_SPECIFICATION)
                    .with("GlobalSecondaryIndexes", Shapes.GLOBAL_INDEXES)
                    .with("VectorIndexes", Shapes.VECTOR_INDEXES);

    static final Shape.Structure EXPORT =
            structure("ExportTableToPointInTimeInput")
                    .require("TableArn", Shapes.TABLE)
                    .with("ExportTime", TIME)
                    .with("ClientToken", TOKEN)
                    .require("S3Bucket", BUCKET)
                    .with("S3BucketOwner", OWNER)
                    .with("S3Prefix", PREFIX)
                    .with("S3SseAlgorithm", oneOf("AES256", "KMS"))
                    .with("S3SseKmsKeyId", text().lengths(1, 2048))
                    .with("ExportFormat", oneOf("DYNAMODB_JSON", "ION"))
                    .with("ExportType", oneOf("FULL_EXPORT", "INCREMENTAL_EXPORT"))
                    .with("IncrementalExportSpecification", INCREMENT)
                    .with("FilterSpecification", FILTER);
    static final Shape.Structure DESCRIBE_EXPORT =
            structure("DescribeExportInput").require("ExportArn", ARN);
    static final Shape.Structure LIST_EXPORTS =
            structure("ListExportsInput")
                    .with("TableArn", Shapes.TABLE)
                    .with("MaxResults", integer(1, PAGE_MAX))
                    .with("NextToken", text());

    static final Shape.Structure IMPORT =
            structure("ImportTableInput")
                    .with("ClientToken", TOKEN)
                    .require("S3BucketSource", SOURCE)
                    .require("InputFormat", oneOf("DYNAMODB_JSON", "ION", "CSV"))
                    .with("InputFormatOptions", structure("InputFormatOptions").with("Csv", CSV))
                    .with("InputCompressionType", oneOf("GZIP", "ZSTD", "NONE"))
                    .require("TableCreationParameters", NEW_TABLE);
    static final Shape.Structure DESCRIBE_IMPORT =
            structure("DescribeImportInput").require("ImportArn", ARN);
    static final Shape.Structure LIST_IMPORTS =
            structure("ListImportsInput")
                    .with("TableArn", Shapes.TABLE)
                    .with("PageSize", integer(1, PAGE_MAX))
                    .with("NextToken", text().lengths(112, 1024));

    private static final Shape BULK_INPUT =
            structure("InputS3Configuration")
                    .with("S3BucketOwner", OWNER)
                    .require("S3Bucket", BUCKET)
                    .with("S3KeyPrefix", PREFIX)
                    .require("InputFormat", oneOf("DYNAMODB_JSON", "ION"))
                    .with("InputCompressionType", oneOf("GZIP", "ZSTD", "NONE"));
    private static final Shape BULK_OUTPUT =
            structure("OutputS3Configuration")
                    .with("S3BucketOwner", OWNER)
                    .require("S3Bucket", BUCKET)
                    .with("S3KeyPrefix", PREFIX)
                    .with("S3SseAlgorithm", oneOf("AES256", "KMS"))
                    .with("S3SseKmsKeyId", text().lengths(1, 2048))
                    .require("OutputType", listOf(oneOf("ERROR", "CONDITION_CHECK_FAILURE")));

    static final Shape.Structure START_BULK_PUT =
            structure("StartBulkPutItemsInput")
                    .with("ClientToken", TOKEN)
                    .require("InputS3Configuration", BULK_INPUT)
                    .require("OutputS3Configuration", BULK_OUTPUT)
                    .require("TableName", Shapes.TABLE)
                    .with("MaxWriteRequestUnits", Shape.wholeLong(1024))
                    .with("PerformanceTier", oneOf("STANDARD", "ACCELERATED"));
    static final Shape.Structure DESCRIBE_BULK =
            structure("DescribeBulkOperationInput").require("BulkOperationArn", ARN);
    static final Shape.Structure CANCEL_BULK =
            structure("CancelBulkOperationInput").require("BulkOperationArn", ARN);
    static final Shape.Structure LIST_BULK =
            structure("ListBulkOperationsInput")
                    .with("MaxResults", integer(1, PAGE_MAX))
                    .with("NextToken", text().lengths(1, 1024));

    private TransferShapes() {}
}
