package io.kvasir.access.policy;

/// The AWS region and account that a cluster presents in its ARNs.
public record Account(String region, String id) {
    public static final Account DEFAULT = new Account("us-east-1", "123456789012");

    public String userArn(String name) {
        return "arn:aws:iam::" + id + ":user/" + name;
    }

    public String roleArn(String name) {
        return "arn:aws:iam::" + id + ":role/" + name;
    }

    public String tableArn(String name) {
        return "arn:aws:dynamodb:" + region + ":" + id + ":table/" + name;
    }
}
