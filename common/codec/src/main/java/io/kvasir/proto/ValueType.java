package io.kvasir.proto;

import com.google.protobuf.WireFormat;
import io.kvasir.proto.v1.AttributeValue;

/// The types of encoded attribute values, by their names in DynamoDB.
public enum ValueType {
    S(AttributeValue.S_FIELD_NUMBER),
    N(AttributeValue.N_FIELD_NUMBER),
    B(AttributeValue.B_FIELD_NUMBER),
    BOOL(AttributeValue.BOOL_FIELD_NUMBER, WireFormat.WIRETYPE_VARINT),
    NULL(AttributeValue.NULL_FIELD_NUMBER, WireFormat.WIRETYPE_VARINT),
    L(AttributeValue.L_FIELD_NUMBER),
    M(AttributeValue.M_FIELD_NUMBER),
    SS(AttributeValue.SS_FIELD_NUMBER),
    NS(AttributeValue.NS_FIELD_NUMBER),
    BS(AttributeValue.BS_FIELD_NUMBER);

    final int field;
    final int tag;

    ValueType(int field) {
        this(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    }

    ValueType(int field, int wireType) {
        this.field = field;
        this.tag = field << 3 | wireType;
    }

    boolean mayContainNumbers() {
        return this == L || this == M || this == NS;
    }
}
