resource "aws_dynamodb_table" "orders" {
  name         = "TofuOrders"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "customer"
  range_key    = "order"

  stream_enabled   = true
  stream_view_type = "NEW_AND_OLD_IMAGES"

  tags = {
    team  = "shop"
    stage = "test"
  }

  dynamic "attribute" {
    for_each = { customer = "S", order = "S", day = "S", total = "N" }
    content {
      name = attribute.key
      type = attribute.value
    }
  }

  on_demand_throughput {
    max_read_request_units = 100
  }

  global_secondary_index {
    name            = "by-day"
    projection_type = "KEYS_ONLY"

    key_schema {
      attribute_name = "day"
      key_type       = "HASH"
    }

    warm_throughput {
      read_units_per_second  = 13000
      write_units_per_second = 5000
    }
  }

  local_secondary_index {
    name               = "by-total"
    range_key          = "total"
    projection_type    = "INCLUDE"
    non_key_attributes = ["day"]
  }

  point_in_time_recovery {
    enabled                 = true
    recovery_period_in_days = 7
  }

  replica {
    region_name    = "eu-west-1"
    propagate_tags = true
  }

  ttl {
    enabled        = true
    attribute_name = "expires"
  }
}

resource "aws_dynamodb_resource_policy" "orders" {
  resource_arn = aws_dynamodb_table.orders.arn
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::${split(":", aws_dynamodb_table.orders.arn)[4]}:user/nina" }
      Action    = ["dynamodb:GetItem"]
      Resource  = aws_dynamodb_table.orders.arn
    }]
  })
}
