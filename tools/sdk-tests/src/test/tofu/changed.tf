resource "aws_dynamodb_table" "orders" {
  name         = "TofuOrders"
  billing_mode = "PROVISIONED"
  hash_key     = "customer"
  range_key    = "order"

  read_capacity  = 5
  write_capacity = 6

  stream_enabled   = true
  stream_view_type = "NEW_AND_OLD_IMAGES"

  tags = {
    team  = "billing"
    owner = "nina"
  }

  dynamic "attribute" {
    for_each = { customer = "S", order = "S", day = "S", total = "N" }
    content {
      name = attribute.key
      type = attribute.value
    }
  }

  warm_throughput {
    read_units_per_second  = 14000
    write_units_per_second = 6000
  }

  global_secondary_index {
    name            = "by-day"
    projection_type = "KEYS_ONLY"
    read_capacity   = 7
    write_capacity  = 8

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
    recovery_period_in_days = 14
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
      Action    = ["dynamodb:GetItem", "dynamodb:Query"]
      Resource  = aws_dynamodb_table.orders.arn
    }]
  })
}

locals {
  scaled = {
    table = { id = "table/${aws_dynamodb_table.orders.name}", kind = "Read", min = 5 }
    index = { id = "table/${aws_dynamodb_table.orders.name}/index/by-day", kind = "Write", min = 8 }
  }
}

resource "aws_appautoscaling_target" "orders" {
  for_each           = local.scaled
  service_namespace  = "dynamodb"
  resource_id        = each.value.id
  scalable_dimension = "dynamodb:${each.key}:${each.value.kind}CapacityUnits"
  min_capacity       = each.value.min
  max_capacity       = 100
}

resource "aws_appautoscaling_policy" "orders" {
  for_each           = local.scaled
  name               = "utilization:${each.value.id}"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = "dynamodb"
  resource_id        = aws_appautoscaling_target.orders[each.key].resource_id
  scalable_dimension = aws_appautoscaling_target.orders[each.key].scalable_dimension

  target_tracking_scaling_policy_configuration {
    target_value      = 60
    scale_in_cooldown = 30

    predefined_metric_specification {
      predefined_metric_type = "DynamoDB${each.value.kind}CapacityUtilization"
    }
  }
}
