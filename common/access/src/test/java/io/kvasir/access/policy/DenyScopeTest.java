package io.kvasir.access.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DenyScopeTest {
    /// `@T` is a table's ARN here, and `@F` in a foreign account.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Deny  | 'dynamodb:TransactWriteItems'                      | 'Resource':'*'  | EnclosingOperation
                    Deny  | ['dynamodb:TransactWriteItems','dynamodb:PutItem'] | 'Resource':'*'  |
                    Deny  | 'kvasir:PutUsers'     | 'Resource':'arn:aws:dynamodb:*:*:*'          | whole cluster
                    Deny  | 'kvasir:PutUsers'     | 'Resource':'*'                               |
                    Deny  | 'kvasir:PutUsers'     | 'NotResource':'@T'                           |
                    Deny  | 'kvasir:*'            | 'Resource':'@T'                              |
                    Deny  | 'dynamodb:GetRecords' | 'Resource':'@T'                              | /stream/*
                    Deny  | 'dynamodb:GetRecords' | 'Resource':['@T','@T/*']                     |
                    Deny  | 'dynamodb:GetRecords' | 'Resource':['@T','@T/index/*']               | /stream/*
                    Deny  | 'dynamodb:GetRecords' | 'Resource':'@T*/index/*'                     | /stream/*
                    Deny  | 'dynamodb:GetRecords' | 'Resource':'@T/stream/2030'                  |
                    Deny  | 'dynamodb:GetRecords' | 'Resource':'@T*'                             |
                    Deny  | 'dynamodb:GetRecords' | 'Resource':'*'                               |
                    Allow | 'dynamodb:*' | 'NotResource':'@F'                                    | exception cannot apply
                    Allow | 'dynamodb:*' | 'NotResource':['arn:aws:sqs:*:*:q','@F']              | 111122223333
                    Allow | 'dynamodb:*' | 'NotResource':'@T${aws:SourceVpc}'                    | aws:SourceVpc
                    Allow | 'dynamodb:*' | 'NotResource':['@F','@T']                             |
                    Allow | '*'          | 'NotResource':'arn:aws:sqs:*:*:q'                     |
                    Allow | 'dynamodb:*' | 'Resource':'@F'                                       |
                    Allow | '*' | 'Resource':'*','Condition':{'ArnNotLike':{'aws:PrincipalArn':'arn:aws:iam::111122223333:user/ann'}} | 111122223333
                    Allow | '*' | 'Resource':'*','Condition':{'ArnNotLike':{'aws:PrincipalArn':'arn:aws:iam::*:user/ann'}} |
                    """)
    void findsRestrictionsThatCannotApply(
            String effect, String actions, String members, String reason) {
        String json =
                "{'Version':'2012-10-17','Statement':{'Effect':'%s','Action':%s,%s}}"
                        .formatted(effect, actions, members)
                        .replace("@T", Account.DEFAULT.tableArn("T"))
                        .replace("@F", new Account("us-east-1", "111122223333").tableArn("T"))
                        .replace('\'', '"');

        List<String> found =
                Policy.parseIdentity("p", json)
                        .ineffectiveDenies(
                                "user ann",
                                DenyScope.ofIdentity(List.of(Account.DEFAULT), List.of()))
                        .map(IneffectiveDeny::message)
                        .toList();

        assertThat(found).hasSize(reason == null ? 0 : 1).allMatch(each -> each.contains(reason));
    }
}
