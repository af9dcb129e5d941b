resource "aws_dynamodb_table" "orders" {
  replica {
    region_name      = "us-east-2"
    consistency_mode = "STRONG"
    propagate_tags   = true
  }

  replica {
    region_name      = "us-west-2"
    consistency_mode = "STRONG"
  }
}
